#!/bin/sh
# The baselines and scenarios that a released version of `replisim check` wrote still work (tests/data/stored/check).
# usage: test_stored_check.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
cp "$sources"/tests/data/stored/check/* .

# check MANIFESTS BASELINE: uses the options with which the baselines were written.
check()
{
    run check "$1" --data 1MiB --seeds 1 --only pod-crash --no-fixes --baseline "$2" --out out --json
}

# ids FILE: prints the ids of the cannot_start symptoms.
ids()
{
    sed -n 's|.*"id": "\(start/cannot_start/.*\)",$|\1|p' "$1" | LC_ALL=C sort -u
}

# with_status STATUS: prints the ids of the failures of the last check that have this status against the baseline.
with_status()
{
    python3 -c 'import json, sys
for operation in json.load(sys.stdin)["operations"]:
    for symptom in operation["symptoms"]:
        if symptom["is_failure"] and symptom["baseline"]["status"] == sys.argv[1]:
            print(symptom["id"])' "$1" <out.txt | LC_ALL=C sort
}

# The version that wrote the baselines knew neither the write buffer nor these mistakes, so a check fails on them.
{
    echo pod-crash/lost/arc-writer
    printf 'start/cannot_start/arc-%s/no-raft-address\n' probes settings volumes writer
    printf 'start/cannot_start/arc-%s/no-seeds\n' network probes settings volumes
    printf 'start/cannot_start/arc-%s/invalid-statefulset-arc-%s\n' probes probes-volumeclaimtemplates-data-sp \
        volumes volumes-volumeclaimtemplates-parquet writer writer-volumeclaimtemplates-data-sp
} | LC_ALL=C sort >arc.missed
echo start/cannot_start/db/invalid-statefulset-db-volumeclaimtemplates-data-spec-acces >replisim.missed
echo pod-crash/lost/arc >standalone.missed

# resolved: prints the ids that the last check reports as resolved.
resolved()
{
    tr -d ' \n' <out.txt | grep -o '"resolved":\[[^]]*\]' | grep -o '[a-z-]*/[^"]*' || true
}

# ---- Two mistakes whose ids are cut to the same text remain two findings ----
# unquoted NAME...: prints the standalone sample with these variables, whose values are not strings.
unquoted()
{
    python3 -c 'import sys
line = "".join("{name: A_VARIABLE_WHOSE_NAME_IS_LONGER_THAN_AN_ID_%s, value: 1}, " % name for name in sys.argv[1:])
print("{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: arc}, spec: {template: {spec: {containers: "
      "[{name: arc, image: \"arc:26.09.4\", env: [%s]}]}}}}" % line)' "$@"
}
unquoted ONE >one.yaml
unquoted TWO >two.yaml
unquoted ONE TWO >both.yaml
run check one.yaml --data 1MiB --seeds 1 --only pod-crash --no-fixes --out out --json
cp out.txt one.json
check one.yaml one.json
expect 0 '' "the same mistake"
check two.yaml one.json
expect 1 '' "another mistake with the same id"
check both.yaml one.json
expect 1 '' "a second mistake with the same id"
run check both.yaml --data 1MiB --seeds 1 --only pod-crash --no-fixes --out out
if ! grep -q _ONE out.txt || ! grep -q _TWO out.txt; then fail "one mistake hides the other: $(cat out.txt)"; fi

# ---- A baseline accepts each of its findings, and none of them counts as resolved ----
for row in arc:40 replisim:4 standalone:3; do
    name=${row%:*}
    ids "$name.json" >stored-ids.txt
    [ "$(wc -l <stored-ids.txt)" -eq "${row#*:}" ] || fail "$name: the sample has other findings: $(cat stored-ids.txt)"
    check "$name.yaml" "$name.json"
    expect 1 '' "$name"
    [ -z "$(with_status grown)" ] || fail "$name: listed findings fail: $(with_status grown)"
    with_status new | diff "$name.missed" - || fail "$name: other findings are new"
    ids out.txt | grep -Fvx -f "$name.missed" | diff stored-ids.txt - || fail "$name: the ids have changed"
    [ -z "$(resolved)" ] || fail "$name: findings count as resolved: $(resolved)"
    cp out.txt renewed.json
    check "$name.yaml" renewed.json
    expect 0 '' "$name with a renewed baseline"
done

# The numbers of files in a baseline become bytes, so a listed finding fails if it has grown. Growth counts only beyond
# the size of ten stored files, which these copies therefore reduce. Queries miss about 6 MiB, and a new file had 1 MiB.
for row in 7:listed 1:grown; do
    jq --argjson files "${row%:*}" '.load.file_bytes = 65536 | .load.defaults.file_size = false |
        (.operations[].symptoms[] | select(.kind == "incomplete") | .files) = $files' standalone.json >smaller.json
    check standalone.yaml smaller.json
    with_status "${row#*:}" | grep -qx pod-crash/incomplete/arc || fail "a finding of ${row%:*} files is not ${row#*:}"
done
grep -q '"grown_by": "bytes"' out.txt || fail "the finding is not compared by its bytes"

accepted=$(cat replisim.missed)
run check replisim.yaml --only pod-crash --no-fixes --no-strict --baseline replisim.json --accept "$accepted" --out out --json
expect 0 '' "an older baseline without options"
grep -q '"data_bytes": 1048576,' out.txt || fail "an older baseline does not supply its load"
run check replisim.yaml --data 2MiB --only pod-crash --no-fixes --no-strict --baseline replisim.json --accept "$accepted" --out out --json
expect 0 '' "an older baseline with another load"
grep -q '"data_bytes": 2097152,' out.txt || fail "--data is ignored"
grep -q 'The baseline was not made with --data 2MiB' out.txt || fail "no warning about the other load"

# ---- A baseline with scenarios supplies its conditions, and its scenarios still run ----
run check sizes.yaml --only pod-crash --no-fixes --no-strict --baseline sizes.json --out out --json
expect 0 '' "a baseline with scenarios"
sed 's/failureThreshold: 3/failureThreshold: 4/' sizes.yaml >changed.yaml
python3 -c 'import json, sys
document = json.load(sys.stdin)
for symptom in document["operations"][0]["symptoms"]:
    symptom["mean"]["failures"] = 0.1
json.dump(document, sys.stdout)' <sizes.json >doubtful.json
run check changed.yaml --only pod-crash --no-fixes --no-strict --baseline doubtful.json --out out --json
expect 0 '' "a comparison with a stored scenario"
grep -q '"before": {' out.txt || fail "the stored scenario did not run"

# ---- A mistake of a known kind is new if its id has another value ----
sed 's/scratch-space/spill/' arc.yaml >changed.yaml
check changed.yaml arc.json
expect 1 '' "a new mistake"
[ "$(with_status new | grep -Fvx -f arc.missed)" = \
    start/cannot_start/arc-volumes/the-volumemount-spill-names-no-volume-so-kubernetes-refuses ] ||
    fail "a new mistake: $(ids out.txt)"
[ "$(resolved)" = start/cannot_start/arc-volumes/the-volumemount-scratch-space-names-no-volume-so-kubernetes ] ||
    fail "a fixed mistake is not resolved: $(resolved)"

# ---- The scenarios end as they did ----
# expect_failures SCENARIO CODE PLACES [SEED]: checks the exit code, and the places of the violations that are not tolerated.
expect_failures()
{
    run run "$1.lua" --json --quiet --seed "${4:-1}"
    expect "$2" '' "$1"
    places=$(sed 's/{"property":/\n/g' out.txt | sed -n '/"tolerated":false/s/.*"place":"\([^"]*\)".*/\1/p')
    [ "$places" = "$3" ] || fail "$1 fails at '$places', not at '$3'"
}

expect_failures node-loss 0 ''
grep -q '"takes":{"count":1,' out.txt || fail "node-loss does not complete its operation"
expect_failures node-drain 1 story/wait
grep -q '"reason":"[^"]*a disruption budget forbids evicting pod db-0' out.txt || fail "node-drain: $(cat out.txt)"
expect_failures rolling-restart 1 expect/at-most-incomplete 3
grep -q '"tolerated":true' out.txt || fail "rolling-restart shows no defect of Arc"

finish
