#!/bin/sh
# replisim check: regressions fail against the baseline of sound manifests, and harmless edits do not.
# usage: test_check_edits.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
if ! python3 -c 'import yaml' 2>/dev/null; then
    echo "SKIPPED: no yaml for python3 (Debian: python3-yaml)"
    exit 77
fi

# An accepted outage fails when it grows.
cp "$sources/tests/data/check/sound-three-writers.yaml" db.yaml
run check db.yaml --data 1MiB --seeds 3 --only pod-crash --at-most no_leader=0s --no-fixes --out known
run check db.yaml --only pod-crash --baseline known/check.json --config raft_election_timeout=5000 --no-fixes --json --out out
expect 1 '' "slower elections"
tr -d ' \n' <out.txt | grep -q '"grown_by":"seconds","seeds":12,"status":"grown"' || fail "slower elections: not grown"

# The sample lacks only the query gate of its readers.
gate='            - {name: ARC_CLUSTER_QUERY_GATE_ON_CATCHUP, value: "true"}'
sed "/ARC_CLUSTER_ROLE, value: \"reader\"/a\\
$gate" "$sources/tests/data/check/arc-no-query-gate.yaml" >arc.yaml
for seeds in 3 10; do
    python3 "$sources/tests/cli/baseline_edits.py" "$program" arc.yaml --data 2GiB --file-size 16MiB --seeds "$seeds" ||
        fail "$seeds seeds"
done
finish
