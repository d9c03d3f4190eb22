#!/bin/sh
# replisim check: where pods are placed, the loss of a Node or zone, disruption budgets, and their remedies.
# usage: test_check_placement.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS

host=kubernetes.io/hostname zone=topology.kubernetes.io/zone
required=requiredDuringSchedulingIgnoredDuringExecution

# workload NAME ROLE REPLICAS POD_FIELD: prints a StatefulSet and its Service. Semicolons separate several fields.
workload()
{
    cat <<END
---
{apiVersion: v1, kind: Service, metadata: {name: $1},
 spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {set: $1}, ports: [{port: 9100}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: $1}
spec:
  replicas: $3
  serviceName: $1
  podManagementPolicy: Parallel
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 9Gi}}}}]
  selector: {matchLabels: {set: $1}}
  template:
    metadata: {labels: {app: db, set: $1}}
    spec:
      $(echo "$4" | sed 's/; */\n      /g')
      containers:
        - name: node
          image: replisim:1
          args: [node, --data, /data]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_NODE_ID, value: "\$(POD)"}
            - {name: ARC_CLUSTER_ROLE, value: $2}
            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "\$(POD).$1:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "\$(POD).$1:9200"}
            - {name: ARC_CLUSTER_CONTROL_ADDR, value: ":9300"}
          ports: [{containerPort: 9300}]
          readinessProbe: {httpGet: {path: /readyz, port: 9300}}
          volumeMounts: [{name: data, mountPath: /data}]
END
}

# budget NAME LABEL LIMIT
budget()
{
    printf '%s\n' --- "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: $1}," \
        " spec: {selector: {matchLabels: {$2}}, $3}}"
}

# These print the value of a field. The arguments are a topologyKey and a label, or a key and its values.
apart() { echo "podAntiAffinity: {$required: [{topologyKey: $1, labelSelector: {matchLabels: {$2}}${3:-}}]}"; }
beside() { echo "podAffinity: {$required: [{topologyKey: $1, labelSelector: {matchLabels: {$2}}}]}"; }
among() { echo "nodeAffinity: {$required: {nodeSelectorTerms: [{matchExpressions: [{key: $1, operator: In, values: [$2]}]}]}}"; }
spread() { echo "topologySpreadConstraints: [{topologyKey: $1, labelSelector: {matchLabels: {$2}}, maxSkew: 1, whenUnsatisfiable: $3}]"; }
alone="affinity: {$(apart $host 'app: db')}"

# cluster WRITER_FIELDS READER_FIELDS: writes three writers and two readers to db.yaml.
cluster()
{
    title="$1 / $2"
    { workload w writer 3 "$1" && workload r reader 2 "$2"; } >db.yaml
}

# check CODE OPERATION ARGUMENT...: checks db.yaml, and leaves the JSON without spaces and quotes in flat.txt.
check()
{
    wanted=$1 operation=$2
    shift 2
    run check db.yaml --only "$operation" --seeds 1 --data 64KiB --ingest 1/30s --jobs 1 --no-strict --json --out out "$@"
    expect "$wanted" "" "$operation of $title"
    tr -d ' \n"' <out.txt >flat.txt
}

# place CODE WRITER_FIELDS READER_FIELDS: checks with the shortest operation.
place()
{
    cluster "$2" "$3"
    check "$1" scale --no-fixes
}

# ---- Pods that may share a Node ----

place 0 '' ''
has out.txt '3 pods of w may run on one Node, whose loss would cost the Raft majority' \
    '2 pods of r may run on one Node, whose loss would cost all readers'
has flat.txt 'pods:[w-0]' 'pods:[r-1]' name:shared-node/w name:shared-node/r name:parallel-drain/w

place 0 "$(spread $host 'set: w' ScheduleAnyway)" "affinity: {$(apart $host 'set: typo')}"
has flat.txt shared-node/w shared-node/r
# A spread constraint with an empty selector counts no pod.
place 0 "$(spread $host '' DoNotSchedule)" "$alone"
has flat.txt shared-node/w

for rule in "$(spread $host 'set: w' DoNotSchedule)" "$(spread $zone 'set: w' DoNotSchedule)" \
    "affinity: {$(apart $zone 'set: w')}; nodeSelector: {disk: fast}; tolerations: [{key: db, operator: Exists}]"; do
    place 0 "$rule" "affinity: {$(apart $host 'set: r')}"
    lacks flat.txt shared-node topologySpread nodeSelector tolerations
done

cluster '' "$alone"
sed -i 's/containerPort: 9300/&, hostPort: 9300/' db.yaml
check 0 scale --no-fixes
lacks flat.txt shared-node

# The only writer and a reader are the majority, unless their selectors keep them apart.
title="one writer"
{ workload w writer 1 'nodeSelector: {pool: a}' && workload r reader 2 "affinity: {$(apart $host 'set: r')}"; } >db.yaml
check 0 scale --no-fixes
has out.txt '1 pod of w and 1 pod of r may run on one Node'
sed -i 's/^      affinity:/      nodeSelector: {pool: b}\n&/' db.yaml
check 0 scale --no-fixes
lacks flat.txt shared-node

# A spread over the pods of both workloads keeps them apart too.
title="a common spread"
rule=$(spread $host 'app: db' DoNotSchedule)
{ workload w writer 1 "$rule" && workload r reader 2 "$rule"; } >db.yaml
check 0 scale --no-fixes
lacks flat.txt shared-node

# ---- Pods that must share a Node ----

cluster "$alone" 'nodeName: big'
check 1 node-loss
has flat.txt node-loss/no_reader/r 'pods:[r-0,r-1]' 'changes:[node-pin]' named-nodes/r
has out.txt 'The nodeName of r forces several pods onto one Node'

cluster "affinity: {$(among $host 'a, b')}" "$alone"
check 0 scale --no-fixes
has flat.txt 'pods:[w-0,w-2]' 'pods:[w-1]'

place 0 "affinity: {$(apart $host 'set: w')}" "affinity: {$(beside $host 'set: w')}"
has flat.txt 'pods:[w-0,r-0]' 'pods:[w-1,r-1]'

# The first evicted pod has nowhere to go, so the budget never allows the second eviction.
cluster "$alone" "affinity: {$(beside $host 'set: r')}"
{ budget w 'set: w' 'maxUnavailable: 1' && budget r 'set: r' 'maxUnavailable: 1'; } >>db.yaml
check 1 node-drain --no-fixes
has flat.txt node-drain/stuck/r

# ---- Pods that stay Pending ----

place 1 "affinity: {$(among $host 'a, b'), $(apart $host 'set: w')}" ''
has out.txt 'A pod of w stays Pending, because no Node among the allowed ones satisfies the podAntiAffinity'
place 1 "affinity: {$(apart $zone 'app: db')}" ''
has out.txt 'A pod of r stays Pending, because no Node in 3 zones satisfies the podAntiAffinity'
place 1 "nodeSelector: {disk: fast}; affinity: {$(among disk slow)}" ''
has flat.txt start/cannot_start/w/unschedulable-w is_schedulable:false
place 1 "$(spread $zone 'set: w' 'DoNotSchedule, minDomains: 3'); affinity: {$(among $zone 'a, b')}" ''
has out.txt 'no Node in 2 zones satisfies the topologySpreadConstraints'
place 1 "affinity: {$(beside $host 'set: r')}" "affinity: {$(beside $host 'set: w')}"
has out.txt 'satisfies the podAffinity'

# The readers find a Node only if they come first.
place 0 "$alone" "affinity: {$(beside $host 'app: db')}"
has flat.txt name:start-order/r

title="one Node too few"
workload w writer 10 "affinity: {$(among $host 'a, b, c, d, e, f, g, h, i'), $(apart $host 'set: w')}" >db.yaml
run import-k8s db.yaml
has out.txt 'a pod of w stays Pending'

# The first choice for the readers would leave no Node for the writers.
place 0 "affinity: {$(among $host 'a, b, c'), $(apart $host 'app: db')}" "affinity: {$(among $host 'a, d, e')}"
has flat.txt 'name:d,pods:[r-' 'name:e,pods:[r-'

# surge CODE TERM_FIELDS STRATEGY: checks a Deployment of three readers, one in each zone.
surge()
{
    title="surge $2 $3"
    {
        workload w writer 3 "$alone"
        workload r reader 3 "affinity: {$(apart $zone 'set: r' "$2")}; volumes: [{name: data, emptyDir: {}}]" |
            sed "s/StatefulSet/Deployment/; /serviceName\\|volumeClaimT/d; s/podManagementPolicy.*/strategy: {$3}/
                s/(POD)\\.r:/(POD):/; s/metadata.name/status.podIP/"
    } >db.yaml
    check "$1" scale --no-fixes
}
surge 1 '' ''
has flat.txt start/cannot_start/r/surge-unschedulable-r
surge 0 '' 'rollingUpdate: {maxUnavailable: 1}'
surge 0 ', matchLabelKeys: [pod-template-hash]' ''

# ---- Zones ----

cluster "$alone" "$alone"
check 2 zone-loss
has err.txt 'zone-loss: no topology spread constraint'

cluster "$alone; $(spread $zone 'set: w' ScheduleAnyway)" "$alone"
check 0 zone-loss
has out/zone-loss.lua '{ zone = "zone-3", nodes = { "node-3" } }'

cluster "$alone" "$alone; nodeSelector: {$zone: east}"
check 1 zone-loss
has flat.txt zone-loss/no_reader/r 'changes:[zone-pin]'

cluster "affinity: {$(among $zone 'east, west')}" "affinity: {$(among $zone 'east, west')}"
check 1 zone-loss --no-fixes
has flat.txt zone-loss/no_leader/w

# ---- Budgets ----

cluster "$alone" "$alone"
budget db 'app: db' 'maxUnavailable: 21%' >>db.yaml
check 1 node-drain
has flat.txt node-drain/no_reader/r 'desired_healthy:3,disruptions_allowed:2,expected_pods:5' 'changes:[disruption-budget]'

# Pods of another application count as healthy.
cluster "$alone" "$alone"
budget db 'app: db' 'minAvailable: 4' >>db.yaml
check 0 node-drain
lacks flat.txt parallel-drain
echo '---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: ui}, spec: {replicas: 2, selector: {matchLabels: {app: db}},
 template: {metadata: {labels: {app: db}}, spec: {containers: [{name: ui, image: ui}]}}}}' >>db.yaml
check 1 node-drain --no-fixes
has flat.txt disruptions_allowed:3,expected_pods:7

cluster "$alone" "$alone"
{ budget w 'set: w' 'maxUnavailable: 1' && budget r 'set: r' ''; } >>db.yaml
check 1 node-drain
has flat.txt node-drain/stuck/r 'hasneitherminAvailablenormaxUnavailable'

cluster "$alone" "$alone"
{ budget db 'app: db' 'maxUnavailable: 1' && budget r 'set: r' 'maxUnavailable: 1'; } >>db.yaml
check 1 node-drain
has flat.txt node-drain/stuck/r 'changes:[single-budget]'

cluster "$alone" "$alone"
{ budget w 'set: w' 'maxUnavailable: 1' && budget r-budget 'sett: r' 'maxUnavailable: 1'; } >>db.yaml
check 1 node-drain
has out.txt 'The selector of the PodDisruptionBudget for r matches no pod' poddisruptionbudget-r-budget

# ---- Values that Kubernetes accepts or drops ----

cluster "$alone; tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: -5}]" "$alone"
sed -i 's/^  replicas: 2/&\n  updateStrategy: {rollingUpdate: {maxUnavailable: 2}}/
    s/^  replicas: 3/&\n  updateStrategy: {rollingUpdate: {maxUnavailable: 0}}/' db.yaml
check 0 scale --no-fixes
has out.txt 'r: the feature gate MaxUnavailableStatefulSet is on' 'w: the feature gate MaxUnavailableStatefulSet is off'
has out/scale.lua 'tolerationSeconds = 0'

finish
