#!/bin/sh
# The baselines with scenarios that a released version of `replisim check` wrote still work (tests/data/stored/check).
# usage: test_stored_baseline.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
cp "$sources"/tests/data/stored/check/* .

# check MANIFESTS BASELINE OPTION...
check()
{
    manifests=$1 baseline=$2
    shift 2
    run check "$manifests" --baseline "$baseline" --no-fixes --out out --json "$@"
}

# This Python expression maps the id of each failure to its comparison with the baseline.
compared='{s["id"]: s["baseline"] for o in r["operations"] for s in o["symptoms"] if s["is_failure"]}'

# expect_conditions BASELINE: the last check had the seeds, limits and load of the baseline. The number of unmerged files
# and the duration of a walk are estimates, which may change.
expect_conditions()
{
    holds out.txt "the conditions of $1" \
        "all(r[key] == json.load(open('$1'))[key] for key in ('seeds', 'at_most'))" \
        "all(r['load'][key] == ({**r['load'][key], **old} if isinstance(old, dict) else old)
            for key, old in json.load(open('$1'))['load'].items() if key not in ('unmerged_files', 'walk_s'))"
}

# ---- The baseline supplies its conditions, and accepts its findings and what it did not judge ----
check operations.yaml operations.json --only node-drain,delete-all --strict
expect 0 '' "unchanged manifests"
expect_conditions operations.json
holds out.txt "unchanged manifests" \
    '[r["load"][key] for key in ("disk_iops", "cache_bytes", "window_bytes")] == [0, 0, 524288]' \
    '[(item["name"], item["is_accepted"]) for item in r["not_judged"]] == [("shared-node/db", True)]' \
    "${compared}['node-drain/stuck/db']['status'] == 'listed'" \
    "${compared}['delete-all/stuck/db']['status'] == 'listed'" \
    "[each['status'] for id, each in $compared.items() if '/lost/' in id] in (['listed'], ['shared'])"

# ---- Each stored scenario ends as it did ----
extract_scenarios operations.json
for operation in rolling-restart pod-crash node-loss partition scale; do
    run run "$operation.lua" --json
    expect 0 '' "$operation"
    holds out.txt "$operation" 'r["metrics"]["takes"]["count"] == 1' 'r["writes"]["acknowledged"] > 10'
done
run run node-drain.lua --json
expect 1 '' node-drain
holds out.txt node-drain '"a disruption budget forbids evicting pod db-0" in r["reason"]'
run run delete-all.lua --json
expect 1 '' delete-all
holds out.txt delete-all 'r["lost"]["count"] >= 16'

# ---- A new failure is confirmed by running the stored scenario ----
sed '/ARC_CLUSTER_MAX_STALENESS/{p;s/MAX_STALENESS/RAFT_ELECTION_TIMEOUT/;s/5m/12s/;}' operations.yaml >changed.yaml
check changed.yaml operations.json --only pod-crash
expect 1 '' "slower elections"
election="${compared}['pod-crash/no_leader/db']"
holds out.txt "slower elections" "${election}['status'] == 'new'" "${election}['before']['failures'] == 0" \
    "0 < ${election}['before']['seconds'] < 10 < ${election}['after']['seconds']"

# ---- A failure of the runs with less data is compared by their stored scenario ----
# In this copy of the baseline those runs never failed, and the scenario at full size does not run.
python3 -c 'import json, sys
document = json.load(sys.stdin)
operation = document["operations"][0]
operation["scenario"] = "error()"
operation["symptoms"][0].update(small_failed_seeds=[], mean={"failures": 1, "seconds": 1000, "files": 0})
json.dump(document, sys.stdout)' <small.json >doubtful.json
check sizes.yaml doubtful.json --only partition
expect 0 '' "runs with less data"
election="${compared}['partition/no_leader/db']"
holds out.txt "runs with less data" 'r["at_most"] == json.load(open("small.json"))["at_most"]' \
    "${election}['status'] == 'listed'" "0 < ${election}['before']['seconds'] < 10"

# ---- A baseline for Arc accepts its simulated findings, a finding that needs no run, and the items not judged ----
check mixed.yaml mixed.json --only rolling-restart --strict
expect 0 '' "unchanged Arc manifests"
expect_conditions mixed.json
stored='json.load(open("mixed.json"))'
holds out.txt "unchanged Arc manifests" \
    "${compared}[${stored}['findings'][0]['id']]['status'] == 'listed'" \
    "${compared}['rolling-restart/no_leader/arc-writer']['status'] == 'listed'" \
    "[(each['part'], each['defects'][0]['name']) for each in r['findings'] if each['kind'] == 'no_leader'] ==
        [('release', 'no-pre-vote')]" \
    "{item['name'] for item in r['not_judged'] if item['is_accepted']} >= {item['name'] for item in ${stored}['not_judged']}"

extract_scenarios mixed.json
run run rolling-restart.lua --json --quiet
expect 1 '' "the scenario for Arc"
holds out.txt "the scenario for Arc" 'r["metrics"]["takes"]["count"] == 1' 'r["writes"]["acknowledged"] > 10'

# ---- It accepts neither a new mistake nor a changed sidecar ----
sed 's|/ready, port: 8000|/ready, port: 8080|; s/--interval, 10s/--interval, 20s/' mixed.yaml >changed.yaml
check changed.yaml mixed.json --only rolling-restart
expect 1 '' "changed Arc manifests"
holds out.txt "changed Arc manifests" \
    "sorted(each['status'] for id, each in $compared.items() if id.startswith('start/')) == ['listed', 'new']" \
    "{item['name'] for item in r['not_judged'] if not item['is_accepted']} ==
        {'sidecar/arc-reader/exporter', 'probe-arc-port/arc-reader/readinessProbe'}"

# ---- A baseline with a tested fix and an unexplained finding accepts its findings ----
check operations.yaml fixes.json --only pod-crash,delete-all --strict
expect 0 '' "a baseline with fixes"
expect_conditions fixes.json
holds out.txt "a baseline with fixes" 'r["volumes"] == "local"' \
    '[(item["name"], item["is_accepted"]) for item in r["not_judged"]] == [("shared-node/db", True)]' \
    "${compared}['pod-crash/no_leader/db']['status'] == 'listed'" \
    "${compared}['delete-all/stuck/db']['status'] == 'listed'" \
    "{each['status'] for id, each in $compared.items() if '/lost/' in id} & {'listed', 'shared'}"

extract_scenarios fixes.json
run run pod-crash.lua --json
expect 1 '' "pod-crash of fixes.json"
holds out.txt "pod-crash of fixes.json" 'r["metrics"]["takes"]["count"] == 1' \
    '0 < r["service"]["no_leader"]["seconds"] < 10'
run run delete-all.lua --json
expect 1 '' "delete-all of fixes.json"
holds out.txt "delete-all of fixes.json" 'r["lost"]["count"] >= 16'

# ---- A baseline that has the sizes of its findings in bytes accepts them, and the item that --accept named ----
tar -xzf "$sources/tests/data/stored/checked.tar.gz" --no-same-owner
rm -r out
mv checked/* .
cp out/check.json bytes.json
cp -R out edited
check empty-dir.yaml bytes.json --only delete-all --strict
expect 0 '' "a baseline with bytes"
expect_conditions bytes.json
holds out.txt "a baseline with bytes" \
    '[(item["name"], item["is_accepted"]) for item in r["not_judged"]] == [("shared-node/db", True)]' \
    "${compared}['delete-all/lost/db']['status'] == 'listed'" \
    "${compared}['delete-all/stuck/db']['status'] == 'listed'"

# ---- The stored digests show which scenarios of the folder the user has edited ----
[ ! -e out/pod-crash.lua ] || fail "a stored scenario that was not edited is not removed"
echo '-- edited' >>edited/delete-all.lua
run check empty-dir.yaml --baseline bytes.json --only delete-all --no-fixes --out edited
expect 2 'edited/delete-all.lua' "a stored scenario that was edited"

# ---- Without a scenario, a comparison uses the stored bytes ----
# In this copy of the baseline the loss is rare, so that it is compared.
python3 -c 'import json, sys
document = json.load(sys.stdin)
operation = document["operations"][1]
del operation["scenario"]
operation["symptoms"][0]["mean"]["failures"] = 0.1
json.dump(document, sys.stdout)' <bytes.json >doubtful.json
check empty-dir.yaml doubtful.json --only delete-all
expect 1 '' "a loss that has become frequent"
holds out.txt "a loss that has become frequent" "${compared}['delete-all/lost/db']['before']['bytes'] == 1245184"

extract_scenarios bytes.json
run run pod-crash.lua --json
expect 0 '' "pod-crash of bytes.json"
holds out.txt "pod-crash of bytes.json" 'r["metrics"]["takes"]["count"] == 1'
run run delete-all.lua --json
expect 1 '' "delete-all of bytes.json"
holds out.txt "delete-all of bytes.json" 'r["lost"]["count"] >= 16'

# ---- Baselines with a limit on `visible` supply that limit, and accept the findings that exceed it ----
tar -xzf "$sources/tests/data/stored/visible.tar.gz" --no-same-owner
cp visible/arc.yaml buffered.yaml
for percentile in max p90; do
    stored_baseline=visible/$percentile/check.json
    check buffered.yaml "$stored_baseline" --only rolling-restart,pod-crash
    expect 0 '' "$stored_baseline"
    expect_conditions "$stored_baseline"
    holds out.txt "$stored_baseline" "r['limits_s'] == {'no_writer': 5} | json.load(open('$stored_baseline'))['limits_s']" \
        "set($compared) <= set(json.load(open('$stored_baseline'))['findings'][0]['symptoms'])" \
        "all(item['is_accepted'] for item in r['not_judged'])"
done

# Each write waits for the buffer, so one in ten takes about 5 s.
holds out.txt "the findings of visible.p90" "set($compared) == {'rolling-restart/visible', 'pod-crash/visible'}"
extract_scenarios visible/p90/check.json
for operation in rolling-restart pod-crash; do
    run run "$operation.lua" --json --quiet
    expect 1 '' "$operation with a limit on visible"
    holds out.txt "$operation with a limit on visible" 'r["metrics"]["takes"]["count"] == 1' \
        '4 < r["outcome"]["p90_s"] < 6' \
        '[each["place"] for each in r["violations"] if not each["tolerated"]] == ["expect/at-most-visible.p90"]'
done

# A baseline may have met the limit by its own definition of `visible`. Its scenario is measured again.
jq '.findings = [] | .operations[].symptoms = []' visible/p90/check.json >met.json
check buffered.yaml met.json --only pod-crash
expect 0 '' "a baseline that met the limit on visible"
holds out.txt "a baseline that met the limit on visible" \
    '"shared" in [each["baseline"]["status"] for each in r["operations"][-1]["symptoms"] if each["kind"] == "visible"]'
finish
