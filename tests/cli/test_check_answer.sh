#!/bin/sh
# The answer of replisim check says what the fixes buy and cost, and ranks findings by their harm.
# usage: test_check_answer.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_fixes.sh
. "$2/tests/cli/lib_fixes.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
sed 's/^.*ARC_CLUSTER_ENABLED.*/&\n            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}/' \
    "$samples/arc-no-secret.yaml" >arc.yaml

# holds EXPRESSION: the expression is true for out/check.json.
holds()
{
    [ "$(json out/check.json "bool($1)")" = True ] || fail "$title: not true: $1: $(cat out.txt)"
}

title='a second check gives the figures that the first has promised'
sed 's/maxUnavailable: 1/maxUnavailable: 0/' arc.yaml >blocked.yaml
set -- --data 20MiB --ingest 1/30s --seeds 2 --only node-drain --at-most no_leader=1ms
run check arc.yaml "$@" --no-fixes --out second
run check blocked.yaml "$@" --out out
holds 'report["operations"][0]["with_fixes"]["no_leader_s"] ==
    json.load(open("second/check.json"))["operations"][0]["no_leader_s"] > 0'
has out.txt 'FAIL    yes -> no' 'New with fix 1: there is no leader for '
lacks out.txt 'kubectl' 'reproduce'

title='a finding of the release has the figure that remains'
sed '/^apiVersion: policy/,/^---/d' arc.yaml >unguarded.yaml
run check unguarded.yaml --data 20MiB --seeds 2 --only node-drain --at-most incomplete=1h --at-most no_leader=1h --out out
holds '{each["sentence"].startswith(each["with_fixes"]["symptom"]["sentence"])
    for each in report["findings"] if each["part"] == "release"} == {True}'
has out.txt '- Even with the fixes, '
eval "set -- $(json out/check.json 'report["findings"][-1]["with_fixes"]["reproduce"]')"
shift
run "$@" --json
[ "$(json out.txt 'report["service"]["unregistered"]["bytes"]')" = \
    "$(json out/check.json 'report["findings"][-1]["with_fixes"]["symptom"]["bytes"]')" ] || fail "$title: the run differs"

title='a loss that a defect causes'
set -- --release 26.06.3 --data 20MiB --seeds 1 --only pod-crash --at-most unregistered=99 --at-most incomplete=1h --out out
for has_log in true false; do
    run check arc.yaml "$@" --config wal.enabled=$has_log
    expect 1 '' "$title"
    grep -q '^worst .* are destroyed' out.txt || fail "$title: $(cat out.txt)"
    has out.txt 'do first   Upgrade to Arc 26.09.' 'defect: wal-deleted-at-start: fixed in Arc 26.09.1.'
done
run check arc.yaml "$@" --at-most lost=9 --no-strict
expect 0 '' "$title, with --at-most"
sed 's/"measure": "lost"/"measure": "unregistered"/; s/"amount": 9[.0]*,/"amount": 99,/' out/check.json >tolerant.json
run check arc.yaml "$@" --baseline tolerant.json
expect 1 '' "$title, with a baseline that tolerated it but does not list it"

title='an upgrade removes no safeguard that was never there'
sed /ARC_WAL_ENABLED/d arc.yaml >new.yaml
sed 's/arc:26.09.4/arc:26.06.3/' new.yaml >old.yaml
run check new.yaml --from old.yaml --data 20MiB --ingest 1/10s --seeds 1 --only upgrade --fail-on manifests --out out \
    --at-most unregistered=999 --at-most incomplete=1h --at-most no_reader=1h --at-most no_leader=1h --at-most no_writer=1h \
    --accept upgrade/other # Any name of a finding lets a certain failure be simulated.
lacks out.txt 'lack a safeguard'
title='an upgrade that gets stuck for no known reason'
expect 1 '' "$title"
holds '[(each["kind"], each["part"]) for each in report["findings"]] == [("stuck", "manifests"), ("stuck", "undecided")]'

title='one values file, and a value for the grace period'
sed -e 's,^---,&\n# Source: db/templates/all.yaml,; /RAFT_ADVERTISE.*arc-reader/d; /REPLICATION_ENABLED/d' \
    -e 's/GracePeriodSeconds: .*/GracePeriodSeconds: 5/' arc.yaml >chart.yaml
run check chart.yaml --data 20MiB --ingest 1/min --seeds 1 --only scale --out out
[ "$(grep -c -- '- name: ' out/fix-values.yaml)" -eq 4 ] || fail "$title: $(cat out/fix-values.yaml)"
holds 'sum("values" in each.get("fix", {}) for each in report["findings"]) > 1'
[ "$(grep -c '^reader:' out/fix-values.yaml)" = 1 ] || fail "$title: $(cat out/fix-values.yaml)"
has out/fix-values.yaml ARC_CLUSTER_RAFT_ADVERTISE_ADDR ARC_CLUSTER_REPLICATION_ENABLED
tr -s ' \n' ' ' <out.txt >flat.txt
has flat.txt out/fix-values.yaml 'Set terminationGracePeriodSeconds: 45 in arc-writer'

title='the error of a post-renderer that Helm hides'
# shellcheck disable=SC2016 # for the mock
printf '#!/bin/sh\n[ "$1" != template ] || sh "$5" </dev/null 2>/dev/null\n' >helm
chmod +x helm
sh out/post-renderer.sh ./helm template 2>err.txt && fail "$title: the exit code is 0"
has err.txt 'the chart has no arc-'

title='the workload that was scaled'
run check arc.yaml --data 20MiB --seeds 2..2 --only scale --at-most visible.p50=1ms --no-fixes
has out.txt '(scaling arc-writer, 1 of 1 run)'

title='rows on the claim of a writer that was scaled in are not destroyed'
sed 's|\(image: .*\):.*|\1:26.09.2|' arc.yaml >older.yaml
set -- check older.yaml --data 20MiB --seeds 2..2 --only scale --no-fixes --no-strict --out out
run "$@"
expect 1 '' "$title"
has out/check.json scale/unregistered/arc-writer
lacks out/check.json scale/lost
run run --verbose out/scale.lua --seed 2
has out.txt 'its claim has the file'
run "$@" --at-most unregistered=9 --at-most incomplete=1h
expect 0 '' "$title"
finish
