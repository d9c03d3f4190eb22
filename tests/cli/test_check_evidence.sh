#!/bin/sh
# replisim check --from fails on the harm that a change brings, and its evidence is what it tested.
# usage: test_check_evidence.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

cat >base.yaml <<'END'
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {secret: hunter2, age: "7771"}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: env}, data: {ARC_CLUSTER_REPLICATION_QUEUE_SIZE: "500"}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: file}, data: {arc.toml: "[ingest]\nmax_buffer_size = 40000\nmax_buffer_age_ms = 4000\n[auth]\ntoken = 'hunter2'"}}
--- {apiVersion: v1, kind: Service, metadata: {name: peers}, spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: db}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: main}
spec:
  serviceName: peers
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 9Gi}}}}]
  template:
    metadata: {labels: {app: db}}
    spec:
      volumes: [{name: file, configMap: {name: file}}]
      containers:
      - name: arc
        image: basekick/arc:26.09.4
        command: [sh, -c, "case $POD in *-0) export ARC_CLUSTER_RAFT_BOOTSTRAP=true ;; esac; exec ./arc"]
        readinessProbe: {httpGet: {path: /ready, port: 8000}}
        volumeMounts: [{name: data, mountPath: /app/data}, {name: file, mountPath: /app/arc.toml, subPath: arc.toml}]
        envFrom: [{configMapRef: {name: env}}]
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: AGE, valueFrom: {secretKeyRef: {name: db, key: age}}}
        - {name: ARC_CLUSTER_SHARED_SECRET, value: hunter2}
        - {name: ARC_LICENSE_KEY, value: hunter2}
        - {name: ARC_CLUSTER_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_ROLE, value: writer}
        - {name: ARC_WAL_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_REPLICATION_RECONCILIATION_INTERVAL_SECONDS, value: "10"}
        - {name: ARC_INGEST_MAX_BUFFER_AGE_MS, value: "5000"}
        - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD).peers:9100"}
        - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD).peers:9200"}
        - {name: ARC_CLUSTER_SEEDS, value: "peers:9100"}
END

check() { run_without_plots check "$@" --data 1MiB --writes 1/s --jobs 1 --out out; }
says() { tr -s ' \n' ' ' <out.txt | grep -Eq -- "$1"; }
has() { says "$1" || fail "$title: no '$1' in $(cat out.txt)"; }
lacks() { ! says "$1" || fail "$title: '$1' in $(cat out.txt)"; }
holds()
{
    python3 -S -c "import json; report = json.load(open('out/check.json')); assert $1" || fail "$title: not $1"
}

# ---- Both values of an edited setting are shown, wherever it is written, but no secret ----
while IFS='@' read -r pattern title; do
    sed "$title" base.yaml >new.yaml
    check new.yaml --from base.yaml --budget 1us --verbose
    has "$pattern"
    ! grep -Eq 'hunter|\b777[0-9]\b' out.txt err.txt || fail "$title: a secret is shown: $(cat out.txt)"
    holds 'not any(word in str(report["change"]) for word in ("hunter", "777"))'
done <<'END'
AGE_MS\] from 5000 to 60000@s/"5000"/"60000"/
AGE_MS\] from 5000 to 4000@/AGE_MS/d
QUEUE_SIZE from 500 to 9 @s/"500"/"9"/
arc.toml from ARC_INGEST_MAX_BUFFER_SIZE=40000 to ARC_INGEST_MAX_BUFFER_SIZE=70 @s/40000/70/; s/'hunter2/'hunter3/
command\[2\] from ARC_INGEST_MAX_BUFFER_AGE_MS=5000 to ARC_INGEST_MAX_BUFFER_AGE_MS=80 @s/exec /export ARC_INGEST_MAX_BUFFER_AGE_MS=80; &/
ARC_WAL_BUFFER_SIZE\] from \(unset\) to 10 @$a\        - {name: ARC_WAL_BUFFER_SIZE, value: "10"}
from 5000 to \(hidden\)@s/"5000"/"$(AGE)"/
=5000 to [A-Z_]*=\(hidden\)@s/exec /export ARC_INGEST_MAX_BUFFER_AGE_MS=$AGE; &/
from \(unset\) to \(hidden\)@$a\        - {name: ARC_WAL_BUFFER_SIZE, valueFrom: {secretKeyRef: {name: db, key: age}}}
SHARED_SECRET\] changed@/SHARED_SECRET/s/hunter2/7772/
SECOND_SHARED_SECRET@$a\        - {name: ARC_CLUSTER_SECOND_SHARED_SECRET, value: "7772"}
AGE_MS_TOKEN\] added@$a\        - {name: ARC_INGEST_MAX_BUFFER_AGE_MS_TOKEN, value: "7772"}
PIN_ENABLED\] added@$a\        - {name: ARC_EDGE_SYNC_PIN_ENABLED, value: "7772"}
from peers:9100 to \(hidden\)@s/"peers:9100"/"me:hunter2@peers:9100"/
END

# ---- A version that brings harm fails, whoever is to blame ----
for version in 26.09.2 26.09.3 27.01.1; do sed "s/26.09.4/$version/" base.yaml >$version.yaml; done
set -- --fail-on manifests --seeds 2
title='a downgrade that doubles rows'
check 26.09.2.yaml --from base.yaml --only pod-crash "$@"
expect 1 '' "$title"
has 'The change brings a finding in the release.*wal-replays-flushed-rows.*next Undo the edits'
lacks 'removes worse harm'
title='the same downgrade, accepted'
check 26.09.2.yaml --from base.yaml --only pod-crash "$@" --accept "$(sed -n 's/^accept *--accept //p' out.txt)"
expect 0 '' "$title"
title='a version that adds no defect'
check 26.09.3.yaml --from base.yaml --only pod-crash "$@"
expect 0 '' "$title"
title='an upgrade that ends doubled rows, and refuses writes in its rollout'
check 27.01.1.yaml --from 26.09.2.yaml --only pod-crash --no-fixes "$@"
expect 1 '' "$title"
has 'removes worse harm than it brings.*This no longer happens: After a container crashes'
title='the same upgrade from a version without that harm'
check 27.01.1.yaml --from base.yaml --only upgrade --no-fixes "$@"
expect 1 '' "$title"
lacks 'removes worse harm'

# ---- A symptom that the old manifests have too is not new, and what has grown is larger ----
title='a longer buffer age, where a few rows were late before, or never arrived'
sed 's/"5000"/"60000"/' base.yaml >new.yaml
check new.yaml --from base.yaml --only upgrade --seeds 2 --no-fixes --at-most visible.p99=10s --verbose
expect 1 '' "$title"
has 'upgrade/visible grew from [0-9]+ s to [0-9]+ s \(mean p[0-9]+ of [0-9]+ further seeds\)'
holds 'all(each["after"]["seconds"] >= 2 * each["before"]["seconds"] > 0
    for each in [finding["baseline"] for finding in report["findings"] if finding["kind"] == "visible"])'

# ---- Without clustering there is no leader and no file manifest ----
sed '/CLUSTER_ENABLED/d' base.yaml >three.yaml
sed 's/replicas: 3/replicas: 1/' three.yaml >one.yaml
for title in one.yaml three.yaml; do
    check $title --only rolling-restart,node-loss --seeds 1 --no-fixes --at-most no_leader=0s --at-most unregistered=0 --verbose
    has 'There is no cluster'
    lacks 'no.leader|never registers'
    holds 'not any(each["no_leader_s"] or each["unregistered_files"] for each in report["operations"])'
done
finish
