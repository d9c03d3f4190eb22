#!/bin/sh
# `replisim report` reads traces of simulated runs and of real nodes, and handles invalid or truncated files.
# usage: test_traces.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
LC_ALL=C
export LC_ALL

# says PATTERN NAME: checks that the last command printed PATTERN.
says()
{
    grep -Eq -- "$1" out.txt || fail "$2: nothing like '$1' in: $(cat out.txt err.txt)"
}

# figures RESULTS: prints the report's lag metrics, except for lost files, load and exact downtime, which only a
# simulator knows.
figures()
{
    "$program" report "$1" --csv | sed 1d | cut -d , -f 2-6 |
        grep -Ev ',run\.(dead_endpoint|no_leader|refused|never_visible|late|wrong_rows|restarts|guarantees),' |
        grep -Ev ',((run\.)?(lost|visible|no_reader|no_writer|load)[^,]*|recovery|down|not_ready),'
}

cat >one.lua <<'END_OF_LUA'
return {
  name = "one",
  about = "A reader is killed while files are written, and comes back.",
  cluster = { writers = 1, readers = 2 },
  run = function(c)
    c:flush{ files = 60, bytes = "4KiB" }
    c:settle("1m")
    c:node("reader-1"):kill()
    c:flush{ files = 60, bytes = "4KiB" }
    c:sleep("2s")
    c:node("reader-1"):start()
    c:settle("2m")
  end,
}
END_OF_LUA

# ---- The same run, traced as real nodes would trace it, gives the same metrics ----
for seed in 1 2 3; do
    run run one.lua --seed $seed -q --out one-$seed --trace $seed.jsonl
    expect 0 '' "a simulated run"
    mkdir -p real/night-$seed
    awk -v dir=real/night-$seed -f "$sources/tests/cli/lag/real.awk" $seed.jsonl
done
figures one-1 >wanted.txt
[ "$(wc -l <wanted.txt)" -gt 20 ] || fail "few figures: $(cat wanted.txt)"
for traces in 1.jsonl real/night-1; do
    figures "$traces" | diff wanted.txt - >difference.txt || fail "$traces: other figures: $(head difference.txt)"
done

# ---- A node that replays its log looks for old versions, and has lost nothing by not finding them ----
# see MILLISECONDS NAME VERSION INDEX: prints a trace line of node n about one file.
see()
{
    printf '{"time_ns":17759232%05d000000,"name":"%s","number":0,"node":"n","path":"db/f","sha256":"%064d",' "$1" "$2" "$3"
    printf '"peer":"w","size_bytes":1,"lsn":%d,"value":%d,"value2":0}\n' "$4" "$4"
}
starts()
{
    printf '{"time_ns":17759232%05d000000,"mark":"process","number":0,"node":"n","text":"reader"}\n' "$1"
}
{
    starts 0
    see 100 registered 1 10 && see 110 absent 1 0 && see 120 published 1 0
    see 200 registered 2 11 && see 210 absent 2 0 && see 220 published 2 0
    starts 1000
    see 1100 registered 1 10 && see 1110 absent 1 0
    see 1200 registered 2 11 && see 1210 present 2 0
} >replayed.jsonl
run report replayed.jsonl --verbose
says '^replayed.jsonl +0 .* 2$' "a replayed log has 2 copies, and none is missing"
! grep -q refilled out.txt || fail "a replayed log counts as a lost disk: $(cat out.txt)"
{ see 2000 absent 2 0 && see 2300 published 2 0; } >>replayed.jsonl
run report replayed.jsonl --verbose
says '^replayed.jsonl .* 3[0-9][0-9] ms +2$' "the refill of a copy that is really lost"
{ see 3000 registered 3 12 && see 3010 absent 3 0 && see 90000 absent 3 0; } >>replayed.jsonl
run report replayed.jsonl
says '^MEASURED  1 of 3 copies are missing$' "a copy that never arrives"

# ---- Clocks: a reader's is 3 s ahead, which is found and corrected ----
mkdir ahead
awk -v dir=ahead -v ahead=reader-2:3 -f "$sources/tests/cli/lag/real.awk" 1.jsonl
run report ahead
expect 0 '' "a wrong clock"
says 'The clock of reader-2 was 3 s ahead of the others' "a wrong clock"
says "^lag max +$("$program" report 1.jsonl | sed -n 's/^lag max  *//p')\$" "a wrong clock"
run report real/night-1
says 'Clocks agree within [0-9]* ms' "right clocks"

# A drill's clock fault shifts file timestamps but not the times of trace lines, so files must not look older.
mkdir stamps
for file in real/night-1/*.jsonl; do
    sed 's/"stamp_unix_ns":1775923/"stamp_unix_ns":1775922/' "$file" >"stamps/$(basename "$file")"
done
grep -q '"stamp_unix_ns":1775922' stamps/writer-1.jsonl || fail "no stamp was changed"
figures stamps | diff wanted.txt - >difference.txt || fail "wrong stamps: other figures: $(head difference.txt)"

# ---- A folder with one run per subfolder, together with simulated runs ----
run sweep one.lua --seeds 1..3 --db sim.db -q
run report real sim.db --out pages --verbose
expect 0 '' "side by side"
says '^real .* 3  *real *$' "side by side"
says '^one .* 3  *simulated *$' "side by side"
says '^Each number is the mean of 3 runs' "several runs"
! sed -n '/Zero in every run/,/^Where/p' out.txt | grep -q 'lost writes' || fail "traces do not count lost writes"
grep -q 'replisim report real/night-[123]' pages/scenario-real.html || fail "the worst run is not named"
grep -q 'real and simulated runs' pages/index.html || fail "the pages do not set them side by side"
if command -v gnuplot >/dev/null 2>&1; then
    grep -q '<svg.* aria-label="Staleness of nodes' pages/scenario-real.html || fail "the worst run has no curves: $(cat err.txt)"
fi
# The page of a single run is self-contained.
run report real/night-1 --out alone
grep -q 'The slowest copies' alone/index.html || fail "the page of one run has no slow copies"
grep -q '<h1>.* in the only run' alone/index.html || fail "one run is called many"
run report real --against sim.db --gate lag.p99=5%
expect 3 '' "real against simulated"
says '^changed +nodes: simulated -> real$' "real against simulated"
run report real --at-most lag.max=1ms
expect 1 '' "a limit"

# ---- Nodes that are killed leave half a line, at the end and in the middle; disks leave zeros ----
cp -r real/night-1 cut
half='{"time_ns":1775923195000000000,"mark":"alive","num'
line=$(grep -n '"process"' cut/reader-1.jsonl | sed -n '2s/:.*//p')
sed "${line}i\\$half" real/night-1/reader-1.jsonl >cut/reader-1.jsonl
printf '%s' "$half" >>cut/writer-1.jsonl
{ head -c 4096 /dev/zero; cat real/night-1/reader-2.jsonl; } >cut/reader-2.jsonl
figures cut | diff wanted.txt - >difference.txt || fail "lines cut off: other figures: $(head difference.txt)"
run report cut
says '2 lines were truncated' "lines cut off"
# A trace may be rotated, and a node may be gone.
cp -r real/night-1 rotated
head -n 200 real/night-1/reader-1.jsonl >rotated/reader-1.jsonl.1
sed 1,200d real/night-1/reader-1.jsonl >rotated/reader-1.jsonl
figures rotated | diff wanted.txt - >difference.txt || fail "a rotated trace: other figures: $(head difference.txt)"
cp -r real/night-1 gone
sed "$((line - 1))q" real/night-1/reader-1.jsonl >gone/reader-1.jsonl
sed -n '$s/"time_ns":1775923/"time_ns":1775924/p' real/night-1/writer-1.jsonl >>gone/writer-1.jsonl
run report gone
says 'reader-1 ended .* before the others without a graceful stop' "a node that is gone"
: >cut/reader-3.jsonl
run report cut
expect 0 '' "an empty file"
says 'cut/reader-3.jsonl is empty' "an empty file"

# ---- Names that need escaping; a node without a trace ----
mkdir "odd 'names' <b>"
for file in real/night-1/*.jsonl; do
    sed 's/reader-2/<i>ö "x" \\\\/g; s/"<i>ö "x" \\\\"/"<i>ö \\"x\\" \\\\"/g' "$file" >"odd 'names' <b>/\$(x) $(basename "$file")"
done
run report "odd 'names' <b>" --out odd
expect 0 '' "odd names"
! grep -q '<i>' odd/*.html || fail "a name is markup"
mkdir without
for node in reader-1 reader-2; do
    grep -v '"name":"serve-begin"' real/night-1/$node.jsonl >without/$node.jsonl
done
run report without
expect 0 '' "a node without a trace"
says 'writer-1 ran too, but has no trace here' "a node without a trace"
says 'The clock offset of these nodes is unknown.*: reader-1, reader-2\.$' "clocks that no fetch compares"

# ---- An invalid trace gives one error with file and line ----
# refuses PATTERN NAME: checks that a report of the folder `bad` fails with PATTERN.
refuses()
{
    run report bad
    expect 2 "$1" "$2"
    [ "$(wc -l <err.txt)" -eq 1 ] || fail "$2: not one error: $(cat err.txt)"
    rm -r bad
}
mkdir bad
{ head -n 2 real/night-1/reader-1.jsonl; echo 'level=info msg=hello'; } >bad/a.jsonl
refuses 'bad/a.jsonl:3: not a line of a .replisim node --trace. file' "a log"
mkdir bad
cp real/night-1/reader-1.jsonl bad
gzip -c real/night-1/reader-2.jsonl >bad/reader-2.jsonl.gz
refuses 'bad/reader-2.jsonl.gz:1: not a line of a .replisim node --trace. file' "a packed file"
mkdir bad
cat real/night-1/reader-1.jsonl real/night-1/reader-2.jsonl >bad/all.jsonl
refuses 'bad/all.jsonl:[0-9]*: belongs to a different node' "two nodes in one file"
mkdir bad
cp real/night-1/reader-1.jsonl bad/a
cp real/night-1/reader-1.jsonl bad/b
refuses 'both traces of node reader-1 at the same time' "a node twice"
mkdir -p bad/more
cp real/night-1/reader-1.jsonl bad
refuses 'bad/more: the folder mixes files and folders' "a folder beside files"
mkdir bad
: >bad/a.jsonl
refuses 'bad/a.jsonl: has no trace lines yet' "nothing but empty files"
mkdir bad
cp 1.jsonl 2.jsonl bad
refuses 'bad/[12].jsonl:1: is the trace of a simulated run' "simulated runs in a folder"

# ---- Memory does not grow with the traces: reading 120 MB takes less than 120 MB ----
if ! is_sanitized; then
    mkdir large
    cp real/night-1/*.jsonl large
    alive=$(grep -m 1 '"started"' large/reader-2.jsonl | sed 's/"started"/"leader"/')
    { sed -n 1,2p large/reader-2.jsonl; yes "$alive" | head -n 1000000; sed 1,2d large/reader-2.jsonl; } >large/new
    mv large/new large/reader-2.jsonl
    [ "$(wc -c <large/reader-2.jsonl)" -gt 120000000 ] || fail "not large"
    # shellcheck disable=SC3045 # dash and bash know it
    (ulimit -v 110000 && figures large) | diff wanted.txt - >difference.txt ||
        fail "a large trace: other figures: $(head difference.txt)"
fi

# ---- Real nodes, one of which is killed ----
has_all()
{
    [ "$(hashes "$1" | wc -l)" -eq "$2" ]
}
has_traced()
{
    "$program" report traces --verbose | grep -Eq "^traces +0 .* $1\$"
}
mkdir traces
start writer --role writer --trace traces/writer.jsonl --config shutdown_timeout=0
writer=$control seed=$peers all=$pid
start reader-1 --role reader --seeds "$seed" --trace traces/reader-1.jsonl --config shutdown_timeout=0
all="$all $pid"
start reader-2 --role reader --seeds "$seed" --trace traces/reader-2.jsonl --config shutdown_timeout=0
expect_voters 3 "$writer"
set -- "$sources"/tests/data/parquet/*.parquet
run flush --node "$writer" --database db --measurement cpu "$@"
expect 0 '' flush
until_true 20 has_all reader-2 $# || fail "a reader lacks files"
# A kill loses the trace lines that are still buffered.
until_true 20 has_traced $((2 * $#)) || fail "the traces lack copies"
kill -KILL "$pid"
stop "$pid"
run flush --node "$writer" --database db --measurement more "$@"
until_true 20 has_all reader-1 $((2 * $#)) || fail "files do not arrive while a reader is down"
start reader-2 --role reader --seeds "$seed" --trace traces/reader-2.jsonl --config shutdown_timeout=0
until_true 20 has_all reader-2 $((2 * $#)) || fail "a reader lacks files after a kill"
until_true 20 "$program" status --node "$control" || fail "not ready after a kill: $(cat reader-2.log)"
all="$all $pid"
for pid in $all; do
    kill -TERM "$pid"
done
for pid in $all; do
    stop "$pid"
done
run report traces --verbose --out traces-page
expect 0 '' "real nodes"
says "^traces +0 .* $((4 * $#))\$" "real nodes: all copies, and none is missing"
says 'node down [0-9]+ %' "real nodes"
grep -q '<h1>.*>measured</span> lag p50 is .* and p99 is ' traces-page/index.html || fail "real nodes: the page has no answer"
finish
