#!/bin/sh
# The commands do what their help says. usage: test_run.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

cat >small.lua <<'LUA'
return { name = "small", about = "Two files reach one reader.", params = { files = 2 },
  cluster = { writers = 1, readers = 1 },
  run = function(c)
    c:flush{ files = c.params.files, bytes = "1KiB" }
    c:settle("1m")
    c:metric("files", c.params.files)
  end }
LUA
cat >failing.lua <<'LUA'
return { name = "failing", about = "Its own check fails.", cluster = { writers = 1, readers = 1 },
  run = function(c) c:check(1 == 2, "one is not two") end }
LUA
cat >empty.lua <<'LUA'
return { name = "empty", about = "Nothing happens.", cluster = { writers = 1, readers = 1 },
  run = function(c) end }
LUA

field()
{
    sed -n "s/.*\"$1\":\"\{0,1\}\([^\",}]*\).*/\1/p" "$2"
}

run run small.lua --seed 18446744073709551615 --set files=3 --json --out out --trace trace.json
expect 0 '' "a good run"
[ "$(field seed out.txt)" = 18446744073709551615 ] || fail "seed in JSON: $(cat out.txt)"
[ "$(field verdict out.txt)" = pass ] || fail "verdict in JSON"
grep -q -- '--set files=3' out.txt || fail "repeat line without --set"
for file in result.json lag.csv staleness.csv lanes.csv faults.csv index.html; do
    [ -s "out/$file" ] || fail "out/$file is missing"
done
if command -v gnuplot >/dev/null 2>&1; then
    for file in staleness.svg staleness.png distribution.svg distribution.png; do
        [ -s "out/$file" ] || fail "out/$file is missing"
    done
    [ ! -e out/staleness-narrow.svg ] || fail "the plots for narrow screens are left in the folder"
fi
[ "$(wc -l <out/lag.csv)" -eq 4 ] || fail "lag.csv: $(cat out/lag.csv)"
[ -s trace.json ] || fail "trace.json is missing"
for left in out.* trace.json.*; do
    case "$left" in
    out.txt | 'trace.json.*') ;;
    *) fail "$left was left behind" ;;
    esac
done
first=$(field fingerprint out.txt)

# Again, with the folder there already: the same fingerprint, one event a line.
run run small.lua --seed 18446744073709551615 --set files=3 --json -o out --trace trace.jsonl
expect 0 '' "the same run again"
[ "$(field fingerprint out.txt)" = "$first" ] || fail "another fingerprint"
[ "$(wc -l <trace.jsonl)" -gt 10 ] || fail "trace.jsonl is short"

# A checker that is off is named, in the result and in the line that repeats the run.
run run small.lua --without converges --without no-leaks --without converges --json
expect 0 '' "--without"
grep -q '"without":\["converges","no-leaks"\]' out.txt || fail "without: $(cat out.txt)"
grep -q -- '--without converges --without no-leaks"' out.txt || fail "repeat line without --without"
grep -q '"reach":{"checked":{' out.txt || fail "no reach counts"
run run small.lua --without converge
expect 2 'unknown property' "--without of nothing"

run run small.lua --check-determinism
expect 0 '' "--check-determinism"
grep -q '^PASS' out.txt || fail "summary: $(cat out.txt)"
grep -q '^  determinism: a second run had the same events' out.txt || fail "no word of the second run: $(cat out.txt)"
grep -q 'reproduce: replisim run small.lua --seed 1' out.txt || fail "no repeat line"
if grep -q "$(printf '\033')" out.txt; then
    fail "colours without a terminal"
fi

run run small.lua -q
expect 0 '' "-q"
[ ! -s out.txt ] || fail "-q says: $(cat out.txt)"

run_without_plots run --verbose failing.lua --out out-failing
expect 1 '' "a failing run"
grep -q 'scenario-check' out.txt || fail "violation is not shown: $(cat out.txt)"
grep -q 'one is not two' out-failing/index.html || fail "violation is not in the report"

# It ends with the line that repeats it, and below that with the commands that lead to the cause.
tail -n 4 out.txt | grep -v '^  state: replisim run failing.lua --seed 1 --at [0-9.]*s$' >last.txt
printf '  reproduce: replisim run failing.lua --seed 1\n  explain: replisim explain failing.lua --seed 1\n' >there.txt
printf '  shrink: replisim shrink failing.lua --seed 1 --out small.lua\n' >>there.txt
cmp -s last.txt there.txt || fail "the end of a failing run: $(cat last.txt)"
run run failing.lua -q
[ "$(tail -n 1 out.txt)" = 'reproduce: replisim run failing.lua --seed 1' ] || fail "-q of a failing run: $(cat out.txt)"
run run failing.lua --without converges
grep -q 'explain: .*--without converges' out.txt || fail "the command that explains lacks --without"

# A shell takes these lines as they are, whatever is in a name or a value.
mkdir "a b"
cat >"a b/it's.lua" <<'LUA'
return { name = "odd", about = "x", params = { text = "" }, cluster = { writers = 1, readers = 1 },
  run = function(c) c:check(c.params.text ~= "it's $HOME; a \"b\"", "the text came whole") end }
LUA
run run "a b/it's.lua" --set "text=it's \$HOME; a \"b\""
expect 1 '' "a value that needs quotes"
cp out.txt odd.txt
for word in reproduce explain; do
    line=$(sed -n "s/^  $word: replisim //p" odd.txt)
    code=0
    eval "\"\$program\" $line" >out.txt 2>err.txt || code=$?
    grep -q 'the text came whole' out.txt || fail "$word: $line: exit code $code: $(cat out.txt err.txt)"
done

run run empty.lua --out out-empty
expect 0 '' "an empty run"
grep -q 'No file had to be replicated' out-empty/index.html || fail "page of an empty run"

# Whatever a folder is, results get into it, and nothing else is left there.
mkdir here target
ln -s target link
(cd here && "$program" run ../small.lua -o . >../here.txt 2>&1) || fail "--out .: $(cat here.txt)"
run run small.lua -o link/
expect 0 '' "--out of a link to a folder"
run run small.lua -o new/deep --trace ./new/deep/t.jsonl
expect 0 '' "a trace in the folder of --out"
[ -s new/deep/t.jsonl ] || fail "no trace in the new folder"
for folder in here target new/deep; do
    [ -s $folder/result.json ] && [ -s $folder/index.html ] || fail "nothing in $folder"
    [ -z "$(find $folder -name '*replisim*' ! -name .replisim-files)" ] || fail "left in $folder: $(ls -A $folder)"
done
[ -L link ] || fail "the link is gone"
# As another file system's root, where the kernel lets us have one.
cat >mounted.sh <<'SH'
mount -t tmpfs none mounted || exit 77
"$1" run small.lua -o mounted && [ -s mounted/index.html ]
SH
mkdir mounted
code=0
unshare -rm sh mounted.sh "$program" >out.txt 2>&1 || code=$?
[ $code -eq 0 ] || grep -Eq 'unshare|mount:' out.txt || fail "--out of a mount point: $(cat out.txt)"
mount_code=$code

# What cannot be written is found before the run, and no report is promised.
run run small.lua -o /proc/none/out
expect 2 '^/proc/none/out: cannot be' "a folder where nothing can be made"
[ ! -s out.txt ] || fail "it ran all the same: $(cat out.txt)"
run run gone.lua -o fresh/deep --trace fresh/deep/t.json
expect 2 '^gone.lua' "no scenario"
[ ! -e fresh ] || fail "a folder for nothing"

# A trace that finds no room is told of, and does not hide what the run showed.
# filled SCENARIO: runs it where files cannot grow.
filled()
{
    code=0
    (ulimit -f 4 && exec "$program" run "$1" --trace full.jsonl >out.txt 2>err.txt) || code=$?
}
filled small.lua
expect 2 '^full\.jsonl: cannot be written: File too large' "a trace without room"
grep -q '^PASS' out.txt || fail "a trace without room: $(cat out.txt)"
filled failing.lua
expect 1 '^full\.jsonl: cannot be written: File too large' "a failing run, and a trace without room"
[ -z "$(ls | grep '^full')" ] || fail "half a trace: $(ls full*)"

run --version
expect 0 '' "--version"
grep -Eq '^replisim [0-9]+\.[0-9]+\.[0-9]+' out.txt || fail "version: $(cat out.txt)"
run --help
expect 0 '' "--help"
for command in run list describe; do
    grep -q "  $command " out.txt || fail "--help without $command"
    run $command --help
    expect 0 '' "$command --help"
    grep -q "usage: replisim $command" out.txt || fail "$command --help"
    run --help
done
# Examples run as they are written, where the scenarios are.
mkdir examples
ln -s "$sources/scenarios" examples/scenarios
ln -s "$program" examples/replisim-before
ln -s "$sources/docs/deploy/statefulset.yaml" examples/arc.yaml
(cd examples && "$program" run ../small.lua -q --trace here.jsonl && cp here.jsonl there.jsonl)
for command in run list describe diff; do
    "$program" $command --help | sed -n '/^examples:/,/^$/s/^  replisim //p' >examples.txt
    [ "$(wc -l <examples.txt)" -ge 2 ] || fail "$command --help without examples"
    while read -r line; do
        case $line in *--live*) continue ;; esac # cli.real_time runs these.
        code=0
        (cd examples && eval "\"\$program\" $line") </dev/null >out.txt 2>err.txt || code=$?
        expect 0 '' "the example: replisim $line"
    done <examples.txt
done
for topic in faults properties config releases; do
    run list $topic
    expect 0 '' "list $topic"
    [ "$(wc -l <out.txt)" -ge 4 ] || fail "list $topic is short"
done
run list scenarios small.lua failing.lua
expect 0 '' "list scenarios"
grep -q 'Two files reach' out.txt || fail "list scenarios: $(cat out.txt)"
for name in query-complete arc partition replication_pull_workers limits small.lua; do
    run describe $name
    expect 0 '' "describe $name"
    [ "$(wc -l <out.txt)" -ge 2 ] || fail "describe $name is short"
done

# Files as editors and shells leave them, which `lua` takes too: lines keep their numbers.
printf '\357\273\277#!/usr/bin/env lua\nreturn { name = "marked", closing = "short",\nrun = function(c) error("here") end }\n' >marked.lua
run run marked.lua
expect 2 'marked.lua:3: here' "a byte order mark and a line for the shell"
run sweep marked.lua --seeds 1..1 --json -q
grep -q 'marked.lua:3: here' out.txt || fail "a sweep reads a marked file otherwise: $(cat out.txt err.txt)"

# The name of a twin is in the plot as it is.
run run "$sources/scenarios/rotation/two_readers_one_name.lua" --out twins
[ ! -f twins/staleness.svg ] || grep -Eq 'reader-[0-9]#2' twins/staleness.svg || fail "a twin's name in a plot"

finish
[ "$mount_code" -eq 0 ] || { echo "SKIPPED: --out of a mount point, because mounting is forbidden"; exit 77; }
