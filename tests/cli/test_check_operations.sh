#!/bin/sh
# replisim check: each operation and each kind of symptom, and that `replisim run` reproduces the verdicts.
# usage: test_check_operations.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS
cp "$sources/docs/deploy/statefulset.yaml" sound.yaml

cat >arc.yaml <<'END'
<<: {apiVersion: apps/v1, kind: StatefulSet}
metadata: {name: store}
spec:
  replicas: 1
  template:
    metadata: {labels: {app: store}}
    spec:
      containers:
        - name: arc
          image: arc:26.09.4
          env:
            - {name: ARC_CLUSTER_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}
            - {name: ARC_CLUSTER_ROLE, value: writer}
            - {name: ARC_INGEST_MAX_BUFFER_AGE_MS, value: "5000"}
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD):9200"}
          readinessProbe: {httpGet: {path: /ready, port: 8000}}
          volumeMounts: [{name: data, mountPath: /app/data}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 3Gi}}}}]
  selector: {matchLabels: {app: store}}
END
{
    cat arc.yaml
    echo ---
    sed 's/: store/: cache/; s/value: writer/value: reader/' arc.yaml
} >two.yaml

# check CODE OPERATION ARGUMENT...: checks one operation with seed 1 and expects this exit code. Its scenario must
# give the same one, and be short. The JSON is left in check.json.
check()
{
    wanted=$1 operation=$2
    shift 2
    title="$operation of $*"
    rm -rf out
    run check --only "$operation" --seeds 1 --data 2500MiB --file-size 20MiB --no-fixes --no-strict --json \
        --out out "$@"
    expect "$wanted" "" "$title"
    cp out.txt check.json
    if [ -f "out/$operation.lua" ] && ! grep -Eq '"name": "start"|"kind": "refused"' check.json; then
        run run "out/$operation.lua" --seed 1
        expect "${scenario_code:-$wanted}" "" "the scenario of $title"
    fi
    if [ -f "out/$operation.lua" ]; then
        lines=$(sed '/^    sets\[.*{$/,/^    }$/d' "out/$operation.lua" | wc -l)
        [ "$lines" -le 40 ] || fail "the scenario of $title has $lines lines besides its controllers"
    fi
}

# edit FILE SCRIPT: writes edited.yaml.
edit()
{
    sed "$2" "$1" >edited.yaml
}

# ---- A sound cluster passes, and outages that an operation forces are only reported ----

for name in rolling-restart pod-crash node-drain node-loss scale partition; do
    check 0 "$name" sound.yaml
done
check 0 delete-all sound.yaml
has check.json 'After all pods are deleted, no reader answers queries for' '"is_failure": false'

# ---- Symptoms ----

# shellcheck disable=SC2016 # The dollar sign is an address of sed.
edit sound.yaml '/volumeClaimTemplates/,$d'
check 1 delete-all edited.yaml
has check.json '"delete-all/lost/replisim"' 'GiB) are lost with replisim-'

edit arc.yaml 's/replicas: 1/replicas: 3/'
check 1 partition edited.yaml
has check.json '"partition/unregistered/store"' 'that the cluster never registers' '"property": "registers-all"'

edit sound.yaml 's|/readyz|/healthz|'
check 1 scale edited.yaml
has check.json '"scale/incomplete/replisim"' 'queries on replisim-3 miss up to'
check 0 scale edited.yaml --at-most incomplete=5m

edit sound.yaml 's/maxUnavailable: 1/maxUnavailable: 3/'
check 1 node-drain edited.yaml
has check.json '"node-drain/no_reader/replisim"'

check 1 pod-crash sound.yaml --at-most no_leader=1us
has check.json '"pod-crash/no_leader/replisim"'

edit sound.yaml 's/maxUnavailable: 1/maxUnavailable: 0/'
check 1 node-drain edited.yaml
has check.json '"node-drain/stuck/replisim"' 'a disruption budget forbids evicting pod replisim-0'

# `explain` can use the bundled module, and an error in the module names the line of the scenario.
run explain out/node-drain.lua --seed 1
has out.txt 'a disruption budget forbids evicting'
sed 's/op:drain_nodes(/op:drain_nodes(nil, /' out/node-drain.lua >wrong.lua
run run wrong.lua
expect 2 "wrong.lua:$(grep -n 'op:drain' wrong.lua | cut -d: -f1): " "an error in the module"

edit sound.yaml '/podManagementPolicy/d'
check 1 delete-all edited.yaml
has check.json 'pod replisim-0 stays Running but not ready, and there is no leader'

# The operations still run if the manifests alone show a symptom.
edit arc.yaml 's/CLUSTER_SHARED_SECRET, value: made-up/WAL_ENABLED, value: "true"/; s/3Gi/1Gi/'
check 1 pod-crash edited.yaml
has check.json '"start/cannot_start/store/' '"start/no_room/store"' '"line": 21' '"verdict": "pass"'

# ---- Limits and waits ----

# The only pod may be away, unless the user asks for less than the default.
check 0 rolling-restart arc.yaml
check 0 rolling-restart arc.yaml --at-most no_reader=6s
check 1 rolling-restart arc.yaml --at-most no_reader=1s
run check arc.yaml --at-most stale.max=1s
expect 2 "stale.max" "a measure that check does not judge"

# A refill of 17 min is not stuck, although a wait gives up after 7 min without progress.
edit two.yaml 's/3Gi/300Gi/'
run check edited.yaml --only scale --seeds 1 --data 40GiB --file-size 256MiB --disk 40MB/s --ingest 1/5min \
    --at-most incomplete=1h --no-fixes --no-strict --out out
expect 0 "" "a long refill"

# Rollouts that Kubernetes holds back are completed: the pod with ordinal 0 is replaced.
for strategy in '{type: OnDelete}' '{rollingUpdate: {partition: 2}}'; do
    edit sound.yaml "s/^  replicas: 3/&\\n  updateStrategy: $strategy/"
    check 0 rolling-restart edited.yaml
    run run out/rolling-restart.lua --json
    python3 -c 'import json; assert json.load(open("out.txt"))["staleness"]["writer-1"]["down"] > 1' ||
        fail "with $strategy, the first pod is not replaced"
done

# ---- --to ----

edit sound.yaml 's/replicas: 3/replicas: 5/; /MAX_STALENESS/,+1d'
check 0 upgrade sound.yaml --to edited.yaml
has out/upgrade.lua 'replicas = 5' 'config = {  }'

edit sound.yaml '/readinessProbe/,+2d'
check 1 upgrade sound.yaml --to edited.yaml
has check.json '"upgrade/incomplete/replisim"'

edit sound.yaml 's/10Gi/20Gi/'
check 1 upgrade sound.yaml --to edited.yaml
has check.json 'Kubernetes refuses to change spec.volumeClaimTemplates of StatefulSet replisim' \
    '"upgrade/refused/replisim"' 'kubectl delete statefulset replisim --cascade=orphan' \
    "\"line\": $(grep -n '^  volumeClaimTemplates' edited.yaml | cut -d: -f1)"

# Any field of a claim template is immutable, but the API server's defaults are not a change.
edit sound.yaml 's/^        name: data/&\n        labels: {chart: v2}/'
check 1 upgrade sound.yaml --to edited.yaml
has check.json '"upgrade/refused/replisim"'
edit sound.yaml 's/^        accessModes.*/&\n        storageClassName: fast/'
check 1 upgrade sound.yaml --to edited.yaml
has check.json '"upgrade/refused/replisim"'
edit sound.yaml 's/^        accessModes.*/&\n        volumeMode: Filesystem/; s/10Gi/10240Mi/'
check 0 upgrade sound.yaml --to edited.yaml

check 1 upgrade arc.yaml --to two.yaml
has check.json '"upgrade/incomplete/cache"'
# The time without a reader never ends. A limit of the check covers only the operation, but a stated one is undecided.
scenario_code=3
check 0 upgrade two.yaml --to arc.yaml
has check.json '"upgrade/no_reader/cache"'
check 3 upgrade two.yaml --to arc.yaml --at-most no_reader=1h
has check.json '"verdict": "undecided"' 'a run has not decided the limit on no_reader'
scenario_code=

edit arc.yaml 's/name: store/name: other/'
check 2 upgrade arc.yaml --to edited.yaml
has err.txt 'cannot be simulated'

run check arc.yaml --only pod-crash --to two.yaml
expect 2 'add it to --only' "--to without the operation upgrade"

# Old and new pods would reject each other.
for variable in ARC_CLUSTER_CLUSTER_NAME ARC_CLUSTER_TLS_ENABLED; do
    edit arc.yaml "s/^          env:/&\n            - {name: $variable, value: \"true\"}/"
    check 2 upgrade arc.yaml --to edited.yaml
    has err.txt "$variable of store"
done

edit arc.yaml 's/made-up/made-anew/'
check 2 upgrade arc.yaml --to edited.yaml
has err.txt 'edited.yaml:1: a change of the shared secret of store'
lacks err.txt made-

# with_secret NAME [VALUE]: prints manifests that take the shared secret from a Secret, which they include if it has a value.
with_secret()
{
    sed "s/value: made-up/valueFrom: {secretKeyRef: {name: $1, key: secret}}/" arc.yaml
    [ $# -eq 1 ] || printf '%s\n' --- "{apiVersion: v1, kind: Secret, metadata: {name: $1}, stringData: {secret: $2}}"
}

while IFS='|' read -r wanted_code old new; do
    # shellcheck disable=SC2086 # a name and a value
    with_secret $old >old.yaml && with_secret $new >new.yaml
    check "$wanted_code" upgrade old.yaml --to new.yaml
    lacks err.txt made-
    lacks check.json made-
done <<'END'
2|one|two
2|one made-up|one made-anew
2|one made-up|two
0|one made-up|two made-up
0|one|one made-up
END

# ---- Words ----

edit sound.yaml '/clusterIP: None/d'
check 0 scale edited.yaml
has check.json 'Service replisim publishes pods that are not ready'

edit sound.yaml 's/--role "[^"]*"/--role writer/; /role=/d'
check 0 scale edited.yaml
has check.json '"writers": 3'

# The pods of a Deployment have no names that a user would know.
{
    cat arc.yaml
    echo ---
    sed 's/: store/: cache/; s/value: writer/value: reader/; s/StatefulSet/Deployment/
        s/^  volumeClaimTemplates.*/      volumes: [{name: data, emptyDir: {}}]/' arc.yaml
} >deployment.yaml
check 1 scale deployment.yaml
has check.json 'again, queries on a new pod of Deployment \"cache\" miss' '"incomplete_pod": "a new pod of cache"'
lacks out/index.html cache-reader
cat deployment.yaml - >blocked.yaml <<'END'
---
<<: {apiVersion: policy/v1, kind: PodDisruptionBudget}
metadata: {name: cache}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: cache}}}
END
check 1 node-drain blocked.yaml
has check.json '"node-drain/stuck/cache"' 'forbids evicting a pod of Deployment \"cache\".'

# Each workload has its own symptom, so the command that reproduces one must not show only the worst pod of all.
edit deployment.yaml 's/replicas: 1/replicas: 3/; s/^  volumeClaimTemplates.*/      volumes: [{name: data, emptyDir: {}}]/'
check 1 rolling-restart edited.yaml
has check.json '"rolling-restart/incomplete/store"' '"rolling-restart/incomplete/cache"' \
    's. Across all pods, results are incomplete for '
run run out/rolling-restart.lua --seed 1 --verbose
tr -s ' \n' '  ' <out.txt >joined.txt # The summary wraps its lines.
has joined.txt 'queries on store-' 'queries on cache-'

edit arc.yaml 's/26.09.4/26.06.3/; s/replicas: 1/replicas: 3/'
run check edited.yaml --only partition --seeds 1 --data 10MiB --ingest 1/10s --json
has out.txt 'Arc 26.06.3 may behave differently from what is simulated' 'registration-not-retried'

{
    sed 's/replicas: 1/replicas: 3/' arc.yaml
    echo ---
    sed 's/name: store/name: merge/; s/value: writer/value: compactor/' arc.yaml
} >merge.yaml
run check merge.yaml --only pod-crash --seeds 1 --data 1280KiB --file-size 64KiB --ingest 1/10s \
    --at-most incomplete=0s --json
has out.txt 'return duplicate rows' 'compaction-not-atomic'

# An accepted finding in the manifests does not make a check pass that has run nothing.
edit arc.yaml '/SHARED_SECRET/d'
check 1 partition edited.yaml
run check edited.yaml --only partition --baseline check.json
expect 2 'no operation applies' "a baseline without any run"

finish
