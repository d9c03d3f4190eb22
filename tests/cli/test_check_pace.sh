#!/bin/sh
# replisim check: what an operation itself starts does not depend on how soon the pods stop and recover.
# usage: test_check_pace.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
unset GITHUB_ACTIONS

# workload ROLE REPLICAS: prints a StatefulSet of Arc.
workload()
{
    cat <<END
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: $1}
spec:
  replicas: $2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: $1}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 9Gi}}}}]
  template:
    metadata: {labels: {app: $1}}
    spec:
      terminationGracePeriodSeconds: 90
      containers:
        - name: arc
          image: arc:26.09.4
          env:
            - {name: ARC_CLUSTER_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}
            - {name: ARC_CLUSTER_ROLE, value: $1}
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "\$(POD):9200"}
          readinessProbe: {httpGet: {path: /ready, port: 8000}}
          volumeMounts: [{name: data, mountPath: /app/data}]
END
}

{ workload writer 3 && workload reader 2 && workload compactor 1; } >fast.yaml
sed 's/^  podManagementPolicy.*/&\n  minReadySeconds: 30/' fast.yaml >available.yaml
sed 's/port: 8000}/&, initialDelaySeconds: 30/' fast.yaml >probe.yaml
sed 's/^ *readinessProbe.*/&\n          lifecycle: {preStop: {sleep: {seconds: 20}}}/' fast.yaml >hook.yaml

check() { run_without_plots check "$@" --data 16MiB --file-size 1MiB --seeds 1 --no-fixes --jobs 1; }

# count_merges SCENARIO SEED OPTION...: prints how many merges a run starts. A long catch-up delays the compactor.
count_merges()
{
    scenario=$1 seed=$2
    shift 2
    "$program" run "$scenario" --seed "$seed" --measure-only --set unmerged=200000 --set registrations=30 \
        --trace trace.jsonl --trace-kinds compaction "$@" >/dev/null 2>&1 || true
    grep -c '"state":"writing_output"' trace.jsonl || true
}

# ---- Each run has one merge ----
for manifests in fast available probe hook; do
    check $manifests.yaml --ingest 1/5s --writes 1/s --only pod-crash,rolling-restart,scale --out $manifests
    for operation in pod-crash rolling-restart scale; do
        for seed in 2 3; do
            count=$(count_merges $manifests/$operation.lua $seed)
            [ "$count" -eq 1 ] || fail "$operation of $manifests.yaml has $count merges with seed $seed"
        done
    done
done
# A stored scenario without the parameter has a merge at each step.
sed 's/, merge_steps = [0-9]*//' available/pod-crash.lua >stored.lua
[ "$(count_merges stored.lua 1)" -gt 2 ] || fail "a stored scenario has lost its merges"

# ---- Writes that leave buffers empty come at uneven times, so a preStop sleep cannot align them with the stops ----
check fast.yaml --writes 2/s --only rolling-restart --out known
run run known/rolling-restart.lua --measure-only --trace trace.jsonl --trace-kinds flush-queued --trace-time 1s..14s
python3 -S -c 'import json, sys
times = [event["time_s"] for event in map(json.loads, sys.stdin) if event.get("name") == "flush-queued"]
json.dump([later - earlier for earlier, later in zip(times, times[1:])], sys.stdout)' <trace.jsonl >gaps.json
holds gaps.json "the times between writes" '0.2 < min(r) < 0.4' '0.6 < max(r) < 0.8' '22 < len(r) < 30'

# ---- A baseline without these parameters is compared as if it had them ----
# The stored sizes are too small, so that the failures are compared.
python3 -S -c 'import json, re, sys
document = json.load(sys.stdin)
operation = document["operations"][0]
operation["scenario"], count = re.subn(r", (merge_steps|jitter) = [0-9.]+", "", operation["scenario"])
assert count == 2
for symptom in operation["symptoms"]:
    symptom["mean"].update(seconds=0, files=0, bytes=0)
json.dump(document, sys.stdout)' <known/check.json >older.json
check fast.yaml --writes 2/s --only rolling-restart --baseline older.json --json
expect 0 '' "an older baseline"
holds out.txt "an older baseline" '{each["baseline"]["before"] == each["baseline"]["after"]
    for each in r["operations"][0]["symptoms"] if "before" in each.get("baseline", {})} == {True}'
finish
