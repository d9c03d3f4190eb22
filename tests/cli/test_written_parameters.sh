#!/bin/sh
# Every parameter of the scenarios that `import-k8s` and `check` write takes each form of its kind, and has its effect.
# usage: test_written_parameters.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
stored=$sources/tests/data/stored

run import-k8s "$stored/check/sizes.yaml" --out rollout.lua
expect 0 '' "the import of manifests"
run import-k8s --events "$sources/tests/data/kubernetes/crash_loop.events.json" --out incident.lua
expect 0 '' "the import of events"
run check "$stored/check/operations.yaml" --data 16KiB --file-size 1KiB --seeds 1 --only scale --no-fixes --no-strict --out out
expect 0 '' "the check"

# These Python expressions measure a result.
seconds='r["virtual_seconds"]'
writes='(r["writes"]["acknowledged"] + r["writes"]["refused"])'
copy_bytes='sum(t["bytes"] for t in r["transfers"]) / sum(t["files"] for t in r["transfers"])'
merged="(16 + r['writes']['acknowledged'] - r['files'])"
lag='r["lag_seconds"]["max"]'

# effect SETTING CONDITION [OPTION...]: runs $scenario with the setting, and checks the result.
effect()
{
    setting=$1 condition=$2
    shift 2
    echo "${setting%%=*}" >>tested.txt
    run run "$scenario" --set "$setting" "$@" --json --quiet
    # No probe of the incident agrees, so its runs are undecided.
    if [ "$code" -gt 1 ] && ! grep -q '"verdict":"undecided"' out.txt; then
        fail "$scenario --set $setting: exit code $code: $(cat err.txt)"
    else
        holds out.txt "$scenario --set $setting" "$condition"
    fi
}

# expect_all_tested: the last result has no parameter whose effect was not checked.
expect_all_tested()
{
    holds out.txt "$scenario" 'set(r["params"]) == set(open("tested.txt").read().split())'
    rm tested.txt
}

# load_effects OPTION...: checks `every` and `bytes`. The options turn off the scenario's other files.
load_effects()
{
    effect every=10m "$writes <= 2" "$@"
    effect every=2 "abs($writes - $seconds / 2) <= 3" "$@"
    cp out.txt even.json
    effect every=0s..4s "0.35 < $writes / $seconds < 0.7 and
        r['fingerprint'] != json.load(open('even.json'))['fingerprint']" "$@"
    effect bytes=3KiB "$copy_bytes == 3072" "$@"
    effect bytes=1KiB..3KiB "1536 < $copy_bytes < 2560 and $copy_bytes != 2048" "$@"
    effect bytes=0 "$copy_bytes <= 1" "$@"
}

# ---- A rollout from manifests ----
scenario=rollout.lua
load_effects --set files=0
effect files=50 "abs($writes - 50 - $seconds / 5) <= 3"
effect pieces=4 "abs($writes - 4 * $seconds / 5) <= 6 and $copy_bytes == 16384" --set files=0
effect every=8s..16s "0.25 < $writes / $seconds < 0.42" --set files=0 --set pieces=4
effect bytes=4KiB..12KiB "1536 < $copy_bytes < 2560" --set files=0 --set pieces=4
effect patience=0.02m '[v["place"] for v in r["violations"]] == ["story/wait"]'
expect_all_tested

# ---- An incident ----
scenario=incident.lua
load_effects --set files=0
effect files=50 "abs($writes - 50 - $seconds / 5) <= 3"
effect after=3m "412 <= $seconds < 422"
effect after=5 "237 <= $seconds < 247"
expect_all_tested

# ---- An operation of `check` ----
scenario=out/scale.lua
load_effects --set data=0 --set merge=0
effect pieces=4 "abs($writes - 4 * $seconds / 5) <= 10 and $copy_bytes == 256" --set data=0 --set merge=0
effect patience=0.02m '[v["place"] for v in r["violations"]] == ["story/wait"]'
effect merge=0 "$merged == 0"
effect merge=6 "$merged in (5, 10)"
effect data=64KiB "$merged == 16 - 64" --set merge=0
effect file_size=2KiB "$merged == 16 - 8" --set merge=0
effect disk=1MB/s "$lag > 2" --set bytes=2MB --set every=20 --set merge=0 --set data=0
effect network=8Mbit/s "$lag > 2" --set bytes=2MB --set every=20 --set merge=0 --set data=0
effect iops=4 "$lag > 2" --set bytes=2MB --set every=20 --set merge=0 --set data=0
effect cache=1GiB 'r["load"][0]["machine"]["cache"] == 2**30' --set every=1
effect window=16KiB 'r["load"][0]["machine"]["window"] == 2**14' --set every=1
effect measurements=2 "$copy_bytes == 512" --set data=0 --set merge=0
effect combine=4 "$copy_bytes > 1024" --set data=0 --set merge=0

# The others concern Arc's buffers and walks.
run check "$sources/tests/data/check/arc-reader-empty-dir.yaml" --data 16KiB --file-size 1KiB --seeds 1 --only scale \
    --no-fixes --config failover_enabled=false --out arc
scenario=arc/scale.lua
effect buffer_age=20s "r['files'] - 16 < $writes / 20"
effect file_rows=120000000 "r['files'] - 16 > $writes / 2"
effect merger=writer "r['files'] < 16" --set merge=6 --set every=10m --set pieces=1
effect unmerged=2000000 "$seconds > 300"
effect registrations=0 "$seconds < 200" --set unmerged=2000000
expect_all_tested

# ---- The files that a released version wrote ----
extract_scenarios "$stored/check/operations.json"
scenario=$stored/import/rollout.lua
effect every=10m "r['verdict'] == 'pass' and 20 <= $writes <= 22"
scenario=$stored/import/incident.lua
effect every=2m "r['verdict'] == 'pass' and $writes == 22"
effect every=10m "r['verdict'] == 'undecided' and $writes == 20" # Its load never begins.
scenario=node-drain.lua
effect patience=2m "135 < $seconds < 200 and $writes <= 2" --set every=10m

# ---- The forms of values ----
# This scenario declares the parameters as the written ones do, but ends after 50 ms.
cat >forms.lua <<'LUA'
local operations = require "replisim.operations"
return {
  name = "forms", cluster = { writers = 1, readers = 1 }, closing = "short",
  params = { files = 1, every = 5, bytes = 1000, pieces = 1, patience = 1, merge = 0, data = 1,
    file_size = 1, disk = 1, network = 1 },
  run = function(c)
    c:go(function() operations.begin(c, {}, c.params) end)
    c:sleep("50ms")
  end,
}
LUA
scenario=forms.lua
while read -r setting number; do
    effect "$setting" "r['params']['${setting%%=*}'] == $number"
done <<'END'
every=10m 600
every=10min 600
every=1m30s 90
every=6e2 600
every=0.5 0.5
patience=1h 3600
patience=0 0
bytes=65537 65537
bytes=1Mi 1048576
data=1.5GB 1500000000
file_size=20M 20000000
disk=100MB 100000000
network=125000000 125000000
network=1Gbps 125000000
files=1k 1000
END
effect every=10m 'r["params"]["every"] == 600' --set every=1s..2s --set every=10m
# Clients send at most 1000 writes a second. Beyond that, the writes become larger.
effect every=2ms "49 <= $writes <= 51 and $copy_bytes == 500" --set pieces=24
effect every=500us "49 <= $writes <= 51 and $copy_bytes == 2000"

# ---- A bad value gets one error ----
while read -r scenario setting message; do
    run run "$scenario" --set "$setting"
    expect 2 "$message" "$scenario --set $setting"
    # The incident also prints its own warning, and lines that begin with the virtual time.
    [ "$(cat out.txt err.txt | grep -cEv '^(warning: |\[)')" -eq 1 ] || fail "$setting: not one error: $(cat out.txt err.txt)"
done <<'END'
rollout.lua every=0 every=0: expected a duration .* above 0
rollout.lua every=0s..0s every=0s..0s: expected a duration .* above 0
rollout.lua every=10M every=10M: expected a duration
rollout.lua every=soon every=soon: expected a duration
rollout.lua every=1e999 every=1e999: expected a duration
rollout.lua every=5s..1s every: '5s..1s' is not a duration
rollout.lua bytes=64m bytes=64m: expected a size
rollout.lua bytes=-1 bytes=-1: expected a size .* 0 or more
rollout.lua files=many files=many: expected a number
rollout.lua pieces=0 pieces=0: expected a number .* above 0
rollout.lua patience=1s..2s patience=1s..2s: expected a duration
out/scale.lua merge=2s merge=2s: expected a number
out/scale.lua data=-1 data=-1: expected a size
out/scale.lua file_size=0 file_size=0: expected a size .* above 0
out/scale.lua disk=0 disk=0: expected a rate
out/scale.lua network=fast network=fast: expected a rate
incident.lua every=0 c:every: the interval is zero
incident.lua after=soon 'soon' is not a duration
END

# The kinds apply only to scenarios that use the operations.
echo 'return { name = "own", params = { every = 5 }, run = function() end }' >own.lua
run run own.lua --set every=0
expect 0 '' "a parameter of another scenario"
finish
