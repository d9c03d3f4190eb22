#!/bin/sh
# `replisim check NEW --from OLD` is safe without options: it is strict, runs the built-in scenarios, and says where it has
# reduced the load.
# usage: test_check_gate.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"
cp "$sources/tests/data/check/arc-no-query-gate.yaml" old.yaml

# gate CODE NEW OPTION...
gate()
{
    wanted=$1 new=$2
    shift 2
    run check "$new" --from old.yaml --no-fixes --jobs 1 --out out "$@"
    expect "$wanted" '' "$title"
}

result() { holds out/check.json "$title" "$@"; }
scenarios() { result "[(each['name'], each['verdict'], each['seeds']) for each in r['scenarios']['each']] == [$1]"; }
set -- --data 20MiB --writes 1/s --ingest 1GB/day

title='an edit that is not judged'
sed 's/^      containers:/      runtimeClassName: gvisor\n&/' old.yaml >sandbox.yaml
gate 1 sandbox.yaml "$@"
has out.txt REVIEW
gate 0 sandbox.yaml "$@" --accept "$(sed -n 's/^accept  *--accept //p' out.txt)"
gate 0 sandbox.yaml "$@" --no-strict
gate 2 sandbox.yaml "$@" --no-strict --strict

title='a change that fails without any run'
with_variable ARC_CLUSTER_RAFT_HEARTBEAT_TIMEOUT 2000 <old.yaml >refused.yaml
gate 1 refused.yaml "$@"
result 'r["work"]["runs"] == 0' '"stopped_by" not in r'
gate 0 refused.yaml "$@" --seeds 1 --only pod-crash --accept "$(sed -n 's/^accept  *--accept //p' out.txt)"
result 'r["work"]["runs"] > 0'

title='a harmless edit passes the screen'
sed 's/Seconds: 45/Seconds: 50/' old.yaml >grace.yaml
gate 0 grace.yaml "$@" --only steady,lost-volume
scenarios '("steady", "pass", 3), ("lost-volume", "pass", 3)'
result '[(each["name"], each["runs"]) for each in r["operations"]] == [("upgrade", 3)]' '"cap" not in r'

title='later rows fail the built-in scenario'
sed 's/"5000"/"9000"/' old.yaml >late.yaml
gate 1 late.yaml "$@" --only steady --seeds 1 --accept upgrade/unregistered/_all
scenarios '("steady", "fail", 12)'
result '"steady/visible.p90" in r["scenarios"]["failing"]'
command=$(python3 -c 'import json; print(json.load(open("out/check.json"))["scenarios"]["each"][0]["reproduce"])')
eval "run ${command#replisim }"
expect 0 '' "$title: $command"
gate 0 late.yaml "$@" --only steady --seeds 1 --accept steady/visible.p50,steady/visible.p90,steady/visible.max

title='steady gates the typical delay although a rollout would refill the readers'
sed 's/"5000"/"9000"/' arc.yaml >late-arc.yaml
run check late-arc.yaml --from arc.yaml --no-fixes --jobs 1 --out out "$@" --only steady --seeds 1
result '"steady/visible.p90" in r["scenarios"]["failing"]'

title='a scenario that ends on recovery has no gate on the typical delay'
gate 1 late.yaml "$@" --only lost-volume --seeds 1 --gate visible.max=1% --accept upgrade/unregistered/_all
result 'not [name for name in r["scenarios"]["failing"] if ".p" in name]'

title='a scenario of the same name replaces the built-in one'
mkdir own
echo 'return { name = "steady", run = function(c) c:flush{} end }' >own/steady.lua
gate 3 grace.yaml "$@" --only steady --seeds 1 --scenarios own --scenario-seeds 2 --budget 1us
result '[each["path"] for each in r["scenarios"]["each"]] == ["own/steady.lua"]'

run check old.yaml --only steady
expect 2 'needs the old manifests' 'a built-in scenario without --from'

# A budget of a microsecond leaves the plan, without any run.
title='the cap on the load'
sed -i 's/30Gi/3000Gi/' old.yaml grace.yaml
set -- --data 500GiB --writes 50/s --measurements 10 --only pod-crash,scale --budget 1us
gate 3 grace.yaml "$@"
result 'r["cap"]["writes_per_s"] == 5' 'r["cap"]["measurements"] == 2' 'r["cap"]["data_bytes"] < 30 << 30' \
    '4000 < r["cap"]["true_refill_s"] < 5000'
has out/upgrade.lua 'data = 536870912000,' 'measurements = 10,'
has out/pod-crash.lua 'data = 10737418240,' 'measurements = 2,' 'buffer_age = 0,'
says 'the operations had at most' 'a true one takes at least 74 min'
gate 3 grace.yaml "$@" --light
result 'r["cap"]["writes_per_s"] == 1' 'r["cap"]["measurements"] == 1'
gate 3 grace.yaml "$@" --exact
result '"cap" not in r'

title='a time that only a true refill exceeds'
sed 's/30Gi/3000Gi/' "$sources/tests/data/check/sound-three-writers.yaml" >old.yaml
probe() { sed "s|^          livenessProbe:|          startupProbe: {httpGet: {path: /readyz, port: 9300}, failureThreshold: $1}\n&|"; }
probe 100 <old.yaml >impatient.yaml
probe 1000 <old.yaml >patient.yaml
gate 1 impatient.yaml "$@"
result '[item["name"] for item in r["not_judged"] if not item["is_accepted"]] == ["refill/db/startupProbe"]'
gate 3 patient.yaml "$@"

title='a rollout without any writer'
sed 's/^  replicas: 3/&\n  updateStrategy: {rollingUpdate: {maxUnavailable: 3}}/
    s/periodSeconds: 5/&\n            initialDelaySeconds: 240/' "$sources/tests/data/check/sound-three-writers.yaml" >slow.yaml
run check slow.yaml --data 1MiB --only rolling-restart --seeds 1 --no-fixes --out out
expect 1 '' "$title"
result '"rolling-restart/no_writer/db" in [name for each in r["findings"] for name in each["symptoms"]]'
finish
