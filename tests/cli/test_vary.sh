#!/bin/sh
# `replisim sweep --vary`, and the reports on its databases.
set -u
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# The parameter `zone` has the name of a configuration key.
cat >tiny.lua <<'EOF'
return {
  name = "tiny", params = { rate = "60/min", files = 2, bytes = 1024, zone = "a" },
  cluster = { writers = 1, readers = 1 }, closing = "short",
  run = function(c)
    local p = c.params
    c:flush{ files = p.files, bytes = p.bytes, rate = p.rate }
    c:settle()
    c:check(p.files < 4, "too many files")
  end,
}
EOF
sed 's/"tiny"/"other"/' tiny.lua >other.lua

sweep() { run sweep tiny.lua --jobs 1 "$@"; }
# column FILE PATTERN: prints the first group of each matching line, on one line.
column() { sed -En "s|$2|\\1|p" "$1" | tr '\n' ';'; }
same() { [ "$1" = "$2" ] || fail "$3: '$1', not '$2'"; }

# ---- Refusals, which come before any run ----
refused()
{
    pattern=$1
    shift
    sweep --db refused.db "$@"
    expect 2 "$pattern" "$*"
    [ ! -e refused.db ] || fail "$*: the database was created"
}
refused 'expected KEY=A,B,C' --vary files
refused 'needs two or more values.*use --set' --vary files=1
refused 'a value is empty' --vary files=1,,2
refused 'a value is empty' --vary files=1,2,
refused 'the value 1 is listed twice' --vary 'files=1, 1'
refused 'not valid UTF-8' --vary "$(printf 'zone=a,\377')"
refused "did you mean 'files'" --vary flies=1,2
refused "did you mean 'replication_pull_workers'" --vary replication_pull_worker=1,2
refused 'you can vary bytes, files, rate, zone, release' --vary unheard_of=1,2
refused "did you mean 'write'" --vary storage.writ=1MB/s,2MB/s
refused 'cannot run tiny.lua --set release=arc --set files=x' --vary release=arc,current --vary files=1,x
refused 'also given with the other --vary' --vary files=1,2 --vary files=3,4
refused 'also given with --set' --vary files=1,2 --set files=3
refused 'also given with --set or --config' --vary cluster.replication_pull_workers=1,2 --config replication_pull_workers=3
refused 'at most twice' --vary files=1,2 --vary bytes=1,2 --vary zone=a,b
refused '110 combinations are too many; the limit is 100' --vary "files=$(seq -s, 11)" --vary "bytes=$(seq -s, 10)"
refused 'cannot be combined' --vary files=1,2 --each-step
refused 'cannot be combined' --vary files=1,2 --explore --budget 1s
refused 'a secret' --vary shared_secret=hunter2,hunter2
lacks err.txt hunter2

# ---- A grid ----
grid() { sweep --vary rate=600/min,20/min --vary replication_pull_workers=8,1 --seeds 1..2 "$@"; }
order='rate=600/min replication_pull_workers=8;rate=600/min replication_pull_workers=1;'
order="${order}rate=20/min replication_pull_workers=8;rate=20/min replication_pull_workers=1;"
grid --db "it's.db" --junit grid.xml --verbose
expect 0 '' "a grid"
has out.txt 'PASS  tiny with 4 combinations of rate and replication_pull_workers, seeds 1..2'
same "$(column out.txt '^    tiny (rate.*=[18]) +p50.*')" "$order$order" "visible and lag are in the order of the values"
same "$(column grid.xml '.*<testcase name="tiny ([^"]*)" classname="tiny".*')" "$order" "JUnit"
next=$(sed -n '$s/^next: replisim //p' out.txt)
eval "set -- $next"
same "$*" "report it's.db --out it's-report" "the next command"
mv "it's.db" grid.db

grid --json
same "$(column out.txt '^\{"varied":\{"rate":"20/min","replication_pull_workers":"1"\},.*"repeat": ?"([^"]*)".*')" \
    "$(printf 'replisim run tiny.lua --seed %s --set rate=20/min --config replication_pull_workers=1;' 1 2)" "repeat lines"
same "$(column out.txt '^\{"varied".*"seed": ?([0-9]).*')" '1;1;1;1;2;2;2;2;' "seeds come first"
tail -n 1 out.txt >summary.txt
has summary.txt '"scenarios":1,' '{"scenario":"tiny","path":"tiny.lua",' '"varied":{"rate":"20/min","replication_pull_workers":"1"}}]'
fingerprint=$(sed -n '8s/.*"fingerprint": *"\([0-9a-f]*\)".*/\1/p' out.txt)
run run tiny.lua --seed 2 --set rate=20/min --config replication_pull_workers=1 --json
has out.txt "\"${fingerprint:-none}\""

# ---- Resuming, shards and budgets ----
grid --db grid.db --resume
has out.txt '8 runs were already in the database'
sweep --vary rate=600/min,30/min --vary replication_pull_workers=8,1 --seeds 1..2 --db grid.db --resume
expect 2 'belongs to another sweep: tiny.lua --set rate=20/min' "other values"
grid --shard 0/2 --db 0.db
has out.txt 'replisim merge'
grid --shard 1/2 --db 1.db
run merge merged.db 0.db 1.db
grid --db merged.db --resume --budget 0
has out.txt 'PASS' '8 runs were already in the database'
sweep --vary files=1,2 --budget 0
has out.txt 'seeds 1..10 (10 runs) of tiny files=1, tiny files=2' 'next: add --out DIR'

# ---- Keys, files, several scenarios and failures ----
printf 'files = 3\nbytes = 10\n' >set.toml
printf '[cluster]\nreplication_pull_workers = 2\n' >arc.toml
sweep --set set.toml --config arc.toml --vary files=1,2 --vary replication_pull_workers=5,6 --seeds 1 --json
has out.txt 'tiny.lua --seed 1 --set bytes=10 --set files=2 --config replication_pull_workers=6"'
sweep --vary zone=b,c --vary network.latency=1ms..3ms,5ms --seeds 1 --json
has out.txt '--set zone=c --set network.latency=1ms..3ms"'
sweep other.lua --vary files=5,1,4 --seeds 1 --weight other=0
expect 1 '' "a failing value"
has out.txt 'FAIL  2 scenarios with 3 values of files, seed 1' '2 runs of tiny files=4, tiny files=5' \
    'reproduce: replisim run tiny.lua --seed 1 --set files=4'

# ---- Overload ----
cat >load.lua <<'EOF'
return {
  name = "load", params = { rate = "30/min" }, closing = "short", shortcuts = true,
  cluster = { writers = 1, readers = 1 }, network = { bandwidth = "100kB/s" },
  run = function(c)
    c:flush{ files = 80, bytes = 100000, rate = c.seed == 3 and "30/min" or c.params.rate }
    c:settle("10m")
  end,
}
EOF
run sweep load.lua --vary rate=30/min,120/min --seeds 1..3 --jobs 1
expect 0 '' "an overloaded value"
same "$(column out.txt '^    load (rate=[^ ]*) +2 of 3 seeds; the bottleneck is the .* link of .*')" 'rate=120/min;' "overload"
lacks out.txt '0 of 3'
run sweep load.lua --set rate=120/min --seeds 1 --jobs 1 --quiet
has out.txt '  overloaded ' '1 of 1 seed; the bottleneck is'

# ---- Reports ----
run report grid.db --csv
same "$(column out.txt '^tiny,,copies,4,,,2,(.*)')" "$order" "CSV"
cp out.txt grid.csv
run report merged.db --csv
cmp -s out.txt grid.csv || fail "the merged shards give another report"
run report grid.db --openmetrics
same "$(column out.txt '^replisim_copies_missing.*node="reader-1",parameters="([^"]*)".*')" "$order" "OpenMetrics"
run report grid.db --at-most lag.max=1ns --json
expect 1 '' "a limit"
jq '.limits[].scenario' out.txt >limits.txt
same "$(column limits.txt '.*"tiny (.*)"')" "$order" "--at-most"
has out.txt '"varied":{"rate":"20/min","replication_pull_workers":"8"}'
run report grid.db --by rate
grep -Eq '^rate, replication_pull_workers +600/min, 8 +600/min, 1 +20/min, 8 +20/min, 1$' out.txt ||
    fail "--by a varied key: $(cat out.txt)"
grep -q '^MEASURED  From rate=600/min to 20/min, ' out.txt || fail "a load that is too short is not compared: $(cat out.txt)"
has out.txt 'no value is judged for overload'

# A value counts once, whether --set or --vary gave it. Values of several lists are sorted.
sweep --vary files=3,1 --seeds 1 --db a.db
sweep --set files=1 --seeds 1..2 --db b.db
sweep --set files=2 --seeds 1 --db c.db
run report b.db a.db c.db --csv
same "$(column out.txt '^tiny,,copies,[0-9]*,,,(.*)')" '2,files=1;1,files=2;1,files=3;' "sweeps with --set and --vary"

# Only equal combinations are compared.
sweep --vary bytes=1Ki,2Ki --seeds 1 --db old.db
sweep --vary bytes=4Ki,1024 --seeds 1 --db new.db
run report new.db --against old.db
expect 0 '' "a comparison"
has out.txt 'changed    nothing' '1 scenario added; 1 scenario removed'
sweep --vary bytes=4Ki,8Ki --seeds 1 --db apart.db
run report apart.db --against old.db
expect 2 'no value of --vary in common: bytes=4Ki here, and bytes=1Ki' "no common value"

# ---- The scenarios that check writes ----
"$program" check --example >example.yaml
run check example.yaml --data 2MiB --only rolling-restart --seeds 1 --no-fixes --jobs 1 --out checked
# measure FIELD OPTION...: prints a field of the scenario's result for each of two values.
measure()
{
    field=$1
    shift
    run sweep checked/rolling-restart.lua --seeds 1 --jobs 1 --json "$@"
    sed -En "1,2s/.*$field: ?([0-9.]+).*/\\1/p" out.txt | tr '\n' ' '
}
grows() { echo "$1" | awk '{ exit !($2 > 1.5 * $1) }' || fail "$2 has no effect: $1"; }
grows "$(measure '"bytes_replicated"' --vary data=2MiB,200MiB)" data
grows "$(measure '"lag_seconds": ?\{[^}]*"max"' --vary disk=125MB/s,1MB/s --set data=20MiB --set every=60s)" disk
grows "$(measure '"lag_seconds": ?\{[^}]*"max"' --vary network=1Gbit/s,8Mbit/s --set data=20MiB --set every=60s)" network
finish
