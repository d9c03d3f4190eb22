#!/bin/sh
# replisim check: each kind of problem in sim/tools/import/problems.lua keeps its id, which stored baselines contain, and is
# reported at the line of the mistake. Never change an id in this file.
# usage: test_check_problems.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

cat >sound.yaml <<'END'
<<: {apiVersion: apps/v1, kind: StatefulSet}
metadata: {name: db, namespace: prod}
spec:
  serviceName: db
  replicas: 2
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 3Gi}}}}]
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
        - name: node
          image: arc:26.09.4
          readinessProbe: {httpGet: {path: /ready, port: 8000}}
          volumeMounts: [{name: data, mountPath: /app/data}]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: PORT, valueFrom: {secretKeyRef: {name: keys, key: port}}}
            - {name: ARC_CLUSTER_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
            - {name: ARC_CLUSTER_ROLE, value: writer}
            - {name: ARC_CLUSTER_SHARED_SECRET, valueFrom: {secretKeyRef: {name: keys, key: secret}}}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD).db:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD).db:9200"}
            - {name: ARC_CLUSTER_SEEDS, value: "db-0.db:9100"}
            # more variables
---
<<: {apiVersion: v1, kind: Service}
metadata: {name: db}
spec: {clusterIP: None, selector: {app: db}}
---
<<: {apiVersion: v1, kind: Secret}
metadata: {name: keys}
stringData: {secret: hunter2, port: "81"}
---
<<: {apiVersion: v1, kind: ConfigMap}
metadata: {name: file}
data: {arc.toml: "[", A_B: 1}
---
<<: {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy}
metadata: {name: np}
spec: {podSelector: {}, ingress: [{ports: [{port: 9100}, {port: 9200}]}]}
END

# Prints the script of sed that adds a variable.
add()
{
    printf 's|# more variables|- {name: ARC_%s, value: "%s"}\\n            &|;' "$1" "$2"
}

# second NAME SCRIPT: writes NAME, which is a copy of the StatefulSet with another name, after the script of sed.
second()
{
    sed -n '1,/more variables/p' sound.yaml | sed "1s/^/---\\n/; s/name: db,/name: b,/; $2" >"$1"
}

second reader.yaml "s/writer/reader/; s/replicas: 2/replicas: 1/; $(add CLUSTER_RAFT_BOOTSTRAP true)"
second logging.yaml "s/writer/reader/; $(add WAL_ENABLED true)"
second seedless.yaml 's/writer/reader/; /SEEDS/d'
second unused.yaml 's/replicas: 2/replicas: 0/; /Templates/d
    s/^      containers/      volumes: [{name: data, nfs: {}}]\n&/'
mount_file='s|/app/data|&}, {name: c, mountPath: /app/arc.toml, subPath: arc.toml|
    s|^      containers|      volumes: [{name: c, configMap: {name: file}}]\n&|'
node='s|arc:26.09.4|replisim\n          args: [node, --data, /app/data]|;'
server_tls="$(add SERVER_TLS_ENABLED true) s/port: 8000/&, scheme: HTTPS/;"
arc_27='s/26.09.4/27.01.1/; s/{port: 9200}/&, {port: 8000}/;'
cluster_tls=$(add CLUSTER_TLS_ENABLED true)
: >tested.txt

# pinned CODE LINE ID SCRIPT: after the script of sed, the manifests have this one problem.
pinned()
{
    echo "$1" >>tested.txt
    sed "$4" sound.yaml >edited.yaml
    run check edited.yaml --only pod-crash --seeds 1 --data 64KiB --ingest 1/min --no-fixes --json
    found=$(sed -n 's|.*"id": "start/cannot_start/[a-z]*/\(.*\)".*|\1|p' out.txt | sort -u)
    [ "$found" = "$3" ] || fail "$1: the id is '$found', not '$3' $(cat err.txt)"
    line=$(sed -n 's/.*"line": \([0-9]*\).*/\1/p' out.txt | head -n 1)
    [ -z "$3" ] || [ "$line" = "$2" ] || fail "$1: the line is '$line', not $2"
}

pinned no_shared_secret 19 arc-would-not-start-without-a-shared-secret-arc-cluster-ena /SHARED_SECRET/d
pinned no_server_cert 26 arc-would-not-start-without-a-certificate-arc-server-tls-en \
    "$server_tls $(add SERVER_TLS_KEY_FILE k)"
pinned no_server_key 26 arc-would-not-start-without-a-private-key-arc-server-tls-en \
    "$server_tls $(add SERVER_TLS_CERT_FILE c)"
pinned no_hub_id 26 arc-would-not-start-without-a-hub-id-arc-edge-sync-enabled- \
    "$(add EDGE_SYNC_ENABLED true) $(add ENCRYPTION_KEY k)"
pinned no_encryption_key 26 arc-would-not-start-without-an-encryption-key-arc-edge-sync \
    "$(add EDGE_SYNC_ENABLED true) $(add EDGE_SYNC_HUB_ID h)"
pinned no_cluster_cert 26 arc-would-not-join-a-cluster-without-a-certificate-arc-clus \
    "$cluster_tls $(add CLUSTER_TLS_KEY_FILE k)"
pinned no_cluster_key 26 arc-would-not-join-a-cluster-without-a-private-key-arc-clus \
    "$cluster_tls $(add CLUSTER_TLS_CERT_FILE c)"
pinned no_node_secret 12 the-node-would-not-start-without-a-shared-secret-arc-cluste \
    "$node $(add CLUSTER_CONTROL_ADDR :8000) /SHARED_SECRET/d"
pinned invalid_memory_limit 26 arc-would-not-start-because-database-memory-limit-is-not-a- \
    "$(add DATABASE_MEMORY_LIMIT 4Gi)"
pinned system_directory 26 arc-would-not-start-because-storage-local-path-is-in-a-syst \
    "$(add STORAGE_LOCAL_PATH /etc/data) s,/app/data,/etc,"
pinned invalid_setting 26 invalid-setting-arc-wal-ack-mode "$arc_27 $(add WAL_ACK_MODE sync)"
pinned backups_overlap 26 backups-overlap "$arc_27 $(add STORAGE_LOCAL_PATH /app/data)"
pinned unknown_role 21 arc-would-not-start-because-cluster-role-is-not-writer-rea s/writer/primary/
pinned unknown_node_role 22 unknown-role "$node $(add CLUSTER_CONTROL_ADDR :8000) s/writer/primary/"
pinned bootstrap_without_vote 53 arc-would-not-start-because-raft-bootstrap-is-set-for-a-rol \
    '/more variables/r reader.yaml'
pinned several_bootstraps 26 several-bootstraps "$(add CLUSTER_RAFT_BOOTSTRAP true)"
pinned invalid_heartbeat 26 arc-would-not-join-a-cluster-because-raft-heartbeat-timeout \
    "$(add CLUSTER_RAFT_HEARTBEAT_TIMEOUT 100)"
pinned invalid_toml 13 arc-would-not-start-because-app-arc-toml-is-not-valid-toml "s/, A_B: 1//; $mount_file"
pinned no_seeds 39 no-seeds '/more variables/r seedless.yaml'
pinned wal_on_reader 54 wal-on-reader "$(add WAL_ENABLED true) /more variables/r logging.yaml"
pinned probe_arc_path 14 the-readinessprobe-would-always-fail-because-arc-has-no-suc \
    's,/ready,/ready/write,; s/26.09.4/26.06.3/'
pinned clustering_off 19 clustering-is-off-arc-cluster-enabled-so-each-pod-runs-st /CLUSTER_ENABLED/s/true/false/
pinned replication_off 20 replication-is-off-arc-cluster-replication-enabled-so-the /REPLICATION_ENABLED/s/true/false/
pinned same_node_id 26 all-pods-have-the-same-arc-cluster-node-id-so-the-cluster-w "$(add CLUSTER_NODE_ID a)"
pinned http_on_loopback 26 arc-server-host-is-on-loopback-so-clients-and-probes-cannot "$(add SERVER_HOST localhost)"
pinned peers_on_loopback 26 arc-cluster-coordinator-addr-is-on-loopback-so-peers-cannot \
    "$(add CLUSTER_COORDINATOR_ADDR localhost:9100)"
pinned peers_on_loopback 26 arc-cluster-raft-bind-addr-is-on-loopback-so-peers-cannot-c \
    "$(add CLUSTER_RAFT_BIND_ADDR localhost:9200)"
pinned no_raft_address 12 no-raft-address /ADVERTISE_ADDR/d
pinned no_raft_address 25 no-raft-address "/RAFT_ADVERTISE_ADDR/d; $(add CLUSTER_RAFT_BIND_ADDR 0.0.0.0:9200)"
pinned no_raft_address 24 no-raft-address 's/.(POD).db:9200/:9200/'
pinned wrong_peer_port 23 arc-cluster-advertise-addr-does-not-use-the-node-s-peer-port 's/).db:9100/).db:9101/'
pinned wrong_raft_port 24 arc-cluster-raft-advertise-addr-does-not-use-the-node-s-raft 's/).db:9200/).db:9201/'
pinned blocked_peer_port 42 networkpolicy-np-blocks-ingress-on-the-peer-port-so-the-pod 's/port: 9100/port: 1/'
pinned blocked_raft_port 42 networkpolicy-np-blocks-egress-on-the-raft-port-so-the-pods \
    's/port: 9200/port: 1/; s/ingress/policyTypes: [Egress], egress/'
pinned address_unexpanded 23 arc-cluster-advertise-addr-has-a-variable-that-is-not-expand \
    's/(POD).db:9100/POD.db:9100/'
pinned address_shared 23 arc-cluster-advertise-addr-is-the-same-for-all-pods-so-peer 's/.(POD).db:9100/db:9100/'
pinned address_wrong_service 23 arc-cluster-advertise-addr-is-not-the-pod-s-dns-name-becaus 's/).db:9100/).other:9100/'
pinned address_no_namespace 23 arc-cluster-advertise-addr-lacks-the-namespace-before-svc- 's/).db:9100/).db.svc:9100/'
pinned address_no_svc 23 arc-cluster-advertise-addr-lacks-svc-after-the-namespace-t \
    's/).db:9100/).db.prod.cluster.local:9100/'
pinned address_no_svc 24 arc-cluster-raft-advertise-addr-lacks-svc-after-the-namespa \
    's/).db:9200/).db.prod.cluster.local:9200/'
pinned address_wrong_namespace 23 arc-cluster-advertise-addr-names-a-namespace-in-which-the-po \
    's/).db:9100/).db.test:9100/'
pinned seed_no_comma 25 arc-cluster-seeds-has-two-addresses-without-a-comma-between- 's/db-0.db:9100/& db-1.db:9100/'
pinned seed_wrong_service 25 arc-cluster-seeds-names-a-pod-with-the-wrong-service-or-port s/db-0.db/db-0.other/
pinned seed_no_namespace 25 arc-cluster-seeds-lacks-the-namespace-before-svc-so-a-rest 's/db-0.db/&.svc/'
pinned seed_no_svc 25 arc-cluster-seeds-lacks-svc-after-the-namespace-so-a-resta 's/db-0.db/&.prod.cluster.local/'
pinned seed_wrong_namespace 25 arc-cluster-seeds-names-a-namespace-in-which-the-pods-do-not 's/db-0.db/&.test/'
pinned probe_scheme 14 the-readinessprobe-has-the-wrong-scheme-arc-serves-only-htt 's/port: 8000/&, scheme: HTTPS/'
pinned probe_scheme 14 the-startupprobe-has-the-wrong-scheme-arc-serves-only-http- \
    's/port: 8000/&, scheme: HTTPS/; s/readiness/startup/'
pinned probe_on_loopback 12 the-kubelet-s-probes-cannot-reach-the-node-because-control- "$node"
pinned probe_quoted_port 14 the-port-of-the-readinessprobe-is-a-number-in-quotes-so-kub 's/8000/"8000"/'
pinned probe_unknown_port 14 the-readinessprobe-never-succeeds-because-the-container-dec s/8000/http/
pinned probe_arc_port 14 the-readinessprobe-does-not-use-arc-s-http-port-8000-so-it s/8000/8080/
pinned probe_arc_secret_port 14 the-readinessprobe-does-not-use-arc-s-http-port-which-is-in \
    's/name: PORT/name: ARC_SERVER_PORT/'
pinned probe_node_port 15 the-readinessprobe-does-not-use-the-node-s-http-port-9300- \
    "$node $(add CLUSTER_CONTROL_ADDR :9300)"
pinned probe_node_secret_port 15 the-readinessprobe-does-not-use-the-node-s-http-port-which- \
    "$node s/name: PORT/name: ARC_CLUSTER_CONTROL_ADDR/; s/\"81/\":81/"
pinned probe_arc_path 14 the-readinessprobe-would-always-fail-because-arc-has-no-suc s,/ready,/other,
pinned probe_needs_token 14 probe-needs-token "$arc_27 s,/ready,/metrics,"
pinned blocked_forwarding 42 blocked-forwarding s/26.09.4/27.01.1/
pinned probe_primary_only 14 probe-primary-only s,/ready,/ready/write,
pinned probe_primary_only 14 probe-primary-only 's,/ready,/ready/write,; s/readiness/liveness/'
pinned probe_node_path 15 the-readinessprobe-requests-a-path-that-the-node-does-not-se \
    "$node $(add CLUSTER_CONTROL_ADDR :8000) s,/ready,/other,"
pinned read_only_volume 15 the-data-volume-is-mounted-read-only-so-the-node-cannot-sto \
    's,/app/data,&\, readOnly: true,'
pinned unknown_volume 15 the-volumemount-other-names-no-volume-so-kubernetes-refuses \
    's/name: data, mountPath/name: other, mountPath/'
pinned unused_claim 15 volume-claim-data-holds-none-of-the-files-because-it-is-m s,/app/data,/data,
# A workload without pods shares no volume, and one with pods is refused.
pinned shared_volume '' '' '/more variables/r unused.yaml'
pinned wrong_selector 9 the-selector-does-not-match-the-labels-of-the-pod-template- 's/matchLabels: {app: db/&2/'
pinned wrong_service_selector 30 service-db-does-not-select-these-pods-so-nothing-reaches-th 's/selector: {app: db/&2/'
pinned unquoted_variable 20 the-value-of-the-variable-arc-cluster-replication-enabled-is '/REPLICATION_ENABLED/s/"//g'
pinned unquoted_variable 18 the-value-of-the-variable-x-is-not-a-string-so-kubernetes-r \
    's/PORT, valueFrom.*/X, value: 1}/'
pinned unquoted_key 38 the-value-of-a-b-in-configmap-file-is-not-a-string-so-kuber \
    's/secretKeyRef: {name: keys, key: port/configMapKeyRef: {name: file, key: A_B/'
pinned not_base64 12 not-base64 's/^stringData: {secret: hunter2, port: "81"}/data: {secret: aHVudGVyMg==, port: "8 1!"}/'
pinned missing_key 12 the-pods-would-not-start-because-secret-keys-has-no-key-p- 's/key: port/key: p/'
one_node='s|^      containers|      nodeName: a\n&|; s|^ *readinessProbe|          ports: [{containerPort: 81, hostPort: 81}]\n&|;'
pinned unschedulable 12 unschedulable-db "$one_node"
pinned surge_unschedulable 10 surge-unschedulable-db "$one_node s/StatefulSet/Deployment/; s/replicas: 2/replicas: 1/
    /serviceName/d; /Templates/d; /volumeMounts/d; s/(POD).db/(POD)/; s/metadata.name/status.podIP/"
pinned misspelled_setting 26 misspelled-setting-arc-wal-enable "$(add WAL_ENABLE true)"
pinned unknown_field 5 unknown-field-replica-db-spec-replica s/replicas/replica/
pinned wrong_type 9 wrong-type-v-db-spec-template-metadata-labels-v 's/{labels: {app: db/&, v: 1/'
node_field='s|^          image: .*|&\n          '
pinned deletes_data 14 deletes-data-hook-prestop "${node_field}lifecycle: {preStop: {exec: {command: [rm, -r, /app/data]}}}|"
pinned node_never_starts 14 node-never-starts "${node_field}command: [sleep, infinity]|"
pinned too_little_memory 14 too-little-memory "${node_field}resources: {limits: {memory: 32Mi}}|"
pinned unwritable_directory 14 unwritable-directory-readonlyrootfilesystem \
    "${node_field}securityContext: {readOnlyRootFilesystem: true}|"
pinned no_cluster_dns 11 no-cluster-dns 's/^      containers:/      dnsPolicy: Default\n&/'
pinned program_is_hidden 15 program-is-hidden s,/app/data,/app,
pinned sidecar_exits 12 sidecar-exits-s 's/^      containers:/&\n        - {name: s, image: busybox}/'
pinned init_never_succeeds 11 never-succeeds-init-container-i \
    's/^      containers:/      initContainers: [{name: i, image: busybox, command: [sleep, infinity]}]\n&/'

# test_check_services.sh and test_check_review.sh pin the ids of these kinds.
printf '%s\n' address_loopback blocked_dns blocked_clients no_governing_service seed_no_pod probe_node_scheme probe_host probe_grpc \
    service_selects_none service_without_pods service_wrong_role service_other_pods service_closed_port \
    service_unready_pods service_local_traffic route_unknown_port >>tested.txt

pinned invalid 7 invalid-statefulset-db-volumeclaimtemplates-data-spec-acces s/ReadWriteOnce/ReadWrite/
pinned unstartable 13 unstartable-containers-node-image 's|arc:26|Mirror/Of/&|'
pinned forbidden 5 forbidden-replicas \
    "\$a ---\\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: prod}, spec: {hard: {pods: 1}}}"

# The kinds that are not listed above cannot be findings: one is always doubtful, and check refuses the other.
printf '%s\n' address_not_headless unknown_image >>tested.txt
sed -n '/^local KINDS/,/^}/s/^  \([a-z0-9_]*\) = .*/\1/p' "$sources/sim/tools/import/problems.lua" | sort >kinds.txt
sort -u tested.txt | diff kinds.txt - || fail "the kinds of problems.lua (<) differ from those of this test (>)"
# The pods of replisim's own node must agree on the secret too, unless they accept a second one.
sed 's/valueFrom: {secretKeyRef.*/value: one-made-up-secret/' "$sources/tests/data/check/sound-writer-and-readers.yaml" |
    awk '/one-made-up/ && seen++ { sub(/one/, "another") } 1' >secrets.yaml
run check secrets.yaml --only scale --seeds 1 --data 64KiB --no-fixes
expect 2 '' "two secrets"
grep -q 'differ in ARC_CLUSTER_SHARED_SECRET' err.txt || fail "two secrets: $(cat out.txt err.txt)"

# The downtime of the only writer is tolerated, and so is not judged.
set -- "$sources/tests/data/check/sound-writer-and-readers.yaml" --only scale --seeds 1 --data 64KiB --no-fixes
run check "$@"
grep -q single-writer out.txt || fail "one writer: $(cat out.txt)"
run check "$@" --at-most no_writer=0s
! grep -q single-writer out.txt || fail "one writer with a limit: $(cat out.txt)"
# Drains of one Node at a time need not show that a budget allows too much.
sed 's/minAvailable: 2/minAvailable: 1/' "$sources/tests/data/check/sound-three-writers.yaml" >generous.yaml
run check generous.yaml --only scale --seeds 1 --data 64KiB --no-fixes
grep -q parallel-drain/db out.txt || fail "a generous budget: $(cat out.txt)"
# No remedy reads a field of the wrong type.
sed 's/serviceName: db/serviceName: true/' sound.yaml >typed.yaml
run check typed.yaml --only scale --seeds 1 --data 64KiB --ingest 1/min
expect 1 '' "a serviceName that is not a string"
finish
