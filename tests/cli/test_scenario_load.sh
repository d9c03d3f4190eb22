#!/bin/sh
# The parameters that the module replisim.load adds to a scenario.
# usage: test_scenario_load.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

# loaded KEYS [STEPS]: writes loaded.lua, in which a reader refills its volume.
STEPS='c:node("reader-1"):replace{ identity = "stable", volume = "lost" } c:sleep("20s")'
loaded()
{
    printf 'return require("replisim.load").scenario { name = "s", closing = "short", %s
      run = function(c, clients) %s %s end }\n' "$1" "$STEPS" "${2:-}" >loaded.lua
}

# fingerprint FILE ARGUMENT...: prints that of a run on arc.yaml.
fingerprint()
{
    run run --manifests arc.yaml --set shortcuts=true --json --quiet "$@"
    python3 -S -c 'import json, sys; print(json.load(sys.stdin)["fingerprint"])' <out.txt
}

loaded ''
scenario 'cluster = { files = { count = 100, bytes = "20MiB" } },' "c:clients{ rate = '5/s', arrivals = 'poisson' } $STEPS"
usual=$(fingerprint loaded.lua)
[ "$usual" = "$(fingerprint s.lua)" ] || fail 'the defaults are not the hardware of --manifests'
for set in files=50 file_size=1MiB rate=6/min bytes=1MiB rows=5000000 measurements=2 unmerged=100000 \
    registrations=0.5 disk=50MB/s iops=200 cache=0GiB network=10MB/s window=16KiB; do
    [ "$usual" != "$(fingerprint loaded.lua --set $set)" ] || fail "--set $set has no effect"
done

loaded '' 'print("timeout " .. c.params.timeout .. " writes " .. clients:status().writes)'
run run loaded.lua --manifests arc.yaml --set unmerged=1000 --set arrivals=even
has err.txt 'timeout 660 writes 100' # Each of the three writers may take 120 s.
lacks out.txt 'no backlog'
run run loaded.lua --manifests arc.yaml --set refills=2 --set disk=10MiB/s
has err.txt 'timeout 1460 '
run run loaded.lua --manifests arc.yaml --set refills=2 --set disk=10MiB/s --set walk_seconds=100
has err.txt 'timeout 1860 '
run run loaded.lua --manifests arc.yaml --set refills=2 --set timeout=5s
has err.txt 'timeout 5s '

loaded 'network = { latency = "5ms" },'
[ "$usual" != "$(fingerprint loaded.lua)" ] || fail 'a key of the scenario is ignored'
loaded 'storage = { read = "1MB/s" },'
run run loaded.lua --manifests arc.yaml
expect 2 'storage.read: replisim.load sets this' 'a key that a parameter decides'
loaded 'params = { rate = 5 },'
run run loaded.lua --manifests arc.yaml
expect 2 'params.rate: expected a string such as "5/s"' 'a default of another type'

# ---- An invalid value names its parameter, also in a check, which computes with it before the first run ----
loaded ''
for set in files=2.5 unmerged=-1 iops=-1 rows=0 measurements=0 measurements=1001 registrations=-1 refills=-1 \
    walk_seconds=-5 file_size=x bytes=x cache=x window=auto disk=0MB/s network=x rate=0/s timeout=x; do
    run run loaded.lua --manifests arc.yaml --set $set
    expect 2 "params.${set%=*}: " "--set $set"
done
for value in 0 2.5; do
    loaded "params = { measurements = $value },"
    mkdir -p invalid
    cp loaded.lua invalid
    run check arc.yaml --scenarios invalid --data 20MiB --only pod-crash --seeds 1
    expect 2 "params.measurements: expected a whole number from 1 to 1000, got $value" "a check with $value measurements"
done

# ---- A volume that limits the data on one side limits it on the other too ----
small=$sources/tests/data/check/arc-small-claim.yaml
sed 's/storage: 5Gi/storage: 15Gi/' "$small" >large.yaml
for sides in "$small --from large.yaml" "large.yaml --from $small"; do
    # shellcheck disable=SC2086 # a list of words
    run check $sides --data 5GiB --file-size 256MiB --ingest 1GB/day --writes 1/s --seeds 1 --only steady --no-strict \
        --accept upgrade/refused/arc-reader --out sides
    for side in old new; do
        sqlite3 sides/$side.db "SELECT DISTINCT json_extract(result, '$.params.files') FROM document" >$side.txt
    done
    { [ -s old.txt ] && cmp -s old.txt new.txt; } || fail "$sides: $(cat old.txt) and $(cat new.txt) files"
done
has out.txt 'PASS  1 scenario passed, 1 finding accepted'
finish
