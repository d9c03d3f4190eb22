#!/bin/sh
# `check` answers as it goes, can be stopped, and spares the runs that decide nothing.
# usage: test_check_progress.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

holds() { jq -e "$1" out/check.json >/dev/null || fail "$title: not true: $1: $(cat out.txt err.txt)"; }
check() { run check --data 20MiB --no-strict --out out "$@"; }
cp "$sources/tests/data/check/arc-no-query-gate.yaml" arc.yaml
cp "$sources/tests/data/check/sound-three-writers.yaml" sound.yaml
sed 's|path: /ready, port: 8000|path: /ready, port: 8123|; s/minReadySeconds: 15/minReadySeconds: 16/' arc.yaml >probe.yaml

title='a budget never passes'
check sound.yaml --seeds 1000 --budget 1s --junit junit.xml
expect 3 '^checking: replisim, ' "$title"
has out.txt 'INCOMPLETE' '--budget stopped the check'
has junit.xml '<error message="The answer is incomplete' '">The answer is incomplete'
holds '.stopped_by == "budget" and all(.operations[]; .verdict == "skipped")'
run check sound.yaml --baseline out/check.json
expect 2 'was stopped, and is incomplete' "$title"

title='a signal keeps what is known'
"$program" check probe.yaml --seeds 1000 --jobs 1 --out out >out.txt 2>signal.txt &
until grep -qs readinessProbe signal.txt || ! kill -0 $!; do sleep 0.1; done
kill -TERM $!
wait $! && code=0 || code=$?
expect 130 '' "$title"
has out.txt readinessProbe 'a signal stopped the check'
holds '.stopped_by == "signal" and .verdict == "fail"'

title='--fail-fast needs no run for a mistake'
check probe.yaml --fail-fast
expect 1 'FAIL: .*readinessProbe' "$title"
holds '.stopped_by == "fail_fast" and .work.runs == 0'

title='--fail-fast stops only at a failure that nothing can excuse'
set -- --only partition --seeds 3 --jobs 1 --fail-fast
check arc.yaml "$@"
holds '.verdict == "fail" and .work.runs == 1'
check arc.yaml "$@" --fail-on manifests
expect 0 'partition: found, not judged yet' "$title"
cp out/check.json baseline.json
check arc.yaml "$@" --baseline baseline.json
expect 0 '' "$title"
check arc.yaml --only partition --baseline baseline.json --seeds 1000 --budget 1s
expect 3 '' "a failure that was not compared"
holds '.operations[0].verdict == "skipped"'

title='the skipped checkers change no symptom'
set -- arc.yaml --only scale,node-loss,delete-all --seeds 2 --no-fixes
for release in 26.06.3 26.09.4; do
    check "$@" --release $release --json
    jq -S 'del(.command, .operations[].violations)' out.txt >full.json
    check "$@" --release $release
    jq -S 'del(.command, .operations[].violations)' out/check.json | diff - full.json || fail "$title: $release"
done

title='a known remedy costs few runs beyond the two tables'
sed -e '/^apiVersion: policy/,/^---/d' -e /FAILOVER_ENABLED/d arc.yaml >unguarded.yaml
check unguarded.yaml --only node-drain
holds '.work.runs <= 40 and [.findings[].fix.changes // empty] == [["disruption-budget"]]'
holds '.operations[0].contrast.no_reader == "smaller"'
sed '/<h2/q' out/index.html | grep -q 'class="lanes"' || fail "the page does not begin with the timeline"

title='a trade-off can be refused'
set -- arc.yaml --only scale --seeds 2 --data 4GiB --out out
run check "$@"
has out.txt 'trade-off  Fix 1. Gain: ' 'Price: '
holds '.findings[0].fix.trade_offs[0].name == "query-gate"'
run check "$@" --without-fix query-gate --fail-on manifests
expect 1 '' "$title"
holds 'all(.findings[].fix.changes[]?; . != "query-gate")'
run check "$@" --without-fix gate
expect 2 '"gate" is not a remedy' "$title"

title='a defect does not excuse what a refused remedy would remove'
grep -v RECONCILIATION arc.yaml >slow.yaml
check slow.yaml --only rolling-restart --seeds 4 --fail-on manifests --without-fix reconciliation-interval
expect 1 '' "$title"
has out.txt 'excludes a remedy'

title='an outage names the gate that causes it'
run check "$sources/tests/data/check/arc-reader-empty-dir.yaml" --only rolling-restart --seeds 1 --data 4GiB --no-fixes --out out
has out.txt ARC_CLUSTER_QUERY_GATE_ON_CATCHUP

title='a new claim keeps the other claim templates'
cp "$sources/tests/data/check/arc-reader-empty-dir.yaml" second.yaml
echo '  volumeClaimTemplates: [{metadata: {name: spill}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 5Gi}}}}]' >>second.yaml
run check second.yaml --only rolling-restart --seeds 1 --data 4GiB --out out
holds '.findings[0].fix | .changes == ["volume-claim"] and all(.patches[].lines[]; test("spill|Templates/0") | not)'
finish
