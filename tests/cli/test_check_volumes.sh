#!/bin/sh
# replisim check knows which limits the files of a pod count against, and who founds a cluster on an empty volume.
# usage: test_check_volumes.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

cat >sound.yaml <<'END'
--- {apiVersion: v1, kind: Service, metadata: {name: peers}, spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: db}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: peers
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      volumes: [{name: data, emptyDir: {}}]
      containers:
      - name: node
        image: replisim:0.1.0
        args: [node, --data, /data]
        readinessProbe: {httpGet: {path: /readyz, port: 9300}, periodSeconds: 2}
        volumeMounts: [{name: data, mountPath: /data}]
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up-secret}
        - {name: ARC_CLUSTER_ROLE, value: writer}
        - {name: ARC_CLUSTER_CONTROL_ADDR, value: ":9300"}
        - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD).peers:9100"}
        - {name: ARC_CLUSTER_SEEDS, value: "db-0.peers:9100,db-1.peers:9100,db-2.peers:9100"}
END

edit() { sed -i "$1" in.yaml; }
limit() { echo "        resources: {limits: {$1}}" >>in.yaml; }
sidecar() { echo "      - {name: log, image: shipper, resources: {limits: {$1}}}" >>in.yaml; }
claim() { edit '/volumes:/d; s/^  template:/  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 9Gi}}}}]\n&/'; }

# try OPTION...: reads rows with an exit code, a pattern for the output, and the change to sound.yaml.
try()
{
    while IFS='@' read -r wanted pattern change; do
        cp sound.yaml in.yaml
        eval "$change"
        run check in.yaml --ingest 1/min --seeds 1 --jobs 1 --out out --verbose --no-strict "$@"
        expect "$wanted" '' "$change"
        tr -s ' \n' ' ' <out.txt | grep -Eq -- "$pattern" || fail "$change: no '$pattern' in $(cat out.txt)"
    done
}

try --only pod-crash --data 300MiB <<'END'
1@Set the limit on ephemeral-storage of db to 10Gi@limit 'ephemeral-storage: 200Mi'
1@hold 200 MiB@limit 'ephemeral-storage: 200Mi'; edit 's/emptyDir: {/&sizeLimit: 9Gi/'
1@hold 200 MiB@limit 'ephemeral-storage: 9Gi'; edit 's/emptyDir: {/&sizeLimit: 200Mi/'
1@hold 200 MiB@limit 'ephemeral-storage: 200Mi'; edit '/volumes:/d; /volumeMounts:/d'
1@hold 200 MiB@sidecar 'ephemeral-storage: 200Mi'
0@^PASS@limit 'ephemeral-storage: 200Mi'; sidecar 'ephemeral-storage: 1Gi'
0@^PASS@limit 'ephemeral-storage: 200Mi'; claim
0@^PASS@limit 'ephemeral-storage: 200Mi'; edit 's/emptyDir: {/&medium: Memory/'
1@Set the limit on memory of db@limit 'memory: 256Mi'; edit 's/emptyDir: {/&medium: Memory/'
0@^PASS@limit 'memory: 256Mi'
END

# A crash of the only pod takes the files that are on no volume.
try --only pod-crash --data 20MiB <<'END'
0@^PASS@edit 's/replicas: 3/replicas: 1/'; claim
1@lost|loses@edit 's/replicas: 3/replicas: 1/; /volumes:/d; /volumeMounts:/d'
END
run import-k8s in.yaml
grep -q 'in_container = true' out.txt || fail "the imported scenario keeps files that are on no volume"

script() { edit "s|args: .*|command: [sh, -c, 'case \$POD in *-0) $1 ;; esac; exec replisim node --data /data']|"; }
mounted()
{
    edit 's|args: .*|command: [sh, /s/start]|; s|volumeMounts: .|&{name: s, mountPath: /s}, |'
    edit 's|^      containers:|      volumes: [{name: s, configMap: {name: s}}]\n&|'
    echo "--- {apiVersion: v1, kind: ConfigMap, metadata: {name: s}, data: {start: 'case \$POD in *-0) $1 ;; esac; exec replisim node --data /data'}}" >>in.yaml
}
# The first pod joins the cluster of its seed addresses, unless its own address is the only one.
sole_seed() { claim && edit 's/,db-1.peers:9100,db-2.peers:9100//'; }
try --only node-loss --volumes local --data 20MiB --fail-on manifests --without-fix seeds <<'END'
0@^PASS@claim
0@^PASS@claim; script 'export ARC_CLUSTER_RAFT_BOOTSTRAP=true'
1@Turn raft_bootstrap off@sole_seed; script 'export ARC_CLUSTER_RAFT_BOOTSTRAP=true'
1@Turn raft_bootstrap off@sole_seed; script 'exec replisim node --bootstrap --data /data'
1@Turn raft_bootstrap off@sole_seed; mounted 'export ARC_CLUSTER_RAFT_BOOTSTRAP="1"'
END

# warns_of_votes WRITERS CHANGE: succeeds if the answer warns of the votes of three readers, whose manifest has CHANGE.
warns_of_votes()
{
    sed 1,2d sound.yaml | sed 's/name: db}/name: reader}/; s/value: writer/value: reader/' >in.yaml
    eval "$2"
    mv in.yaml readers.yaml
    sed "s/replicas: 3/replicas: $1/" sound.yaml >in.yaml
    claim
    run check in.yaml readers.yaml --only pod-crash --ingest 1/min --seeds 1 --jobs 1
    [ "$code" -le 1 ] || fail "$1 writers: $(cat err.txt)"
    tr -s ' \n' ' ' <out.txt | grep -q 'the pods of reader have no claims'
}
warns_of_votes 2 : || fail "no warning of readers that vote without claims"
warns_of_votes 1 "edit 's/value: reader/value: compactor/; s/replicas: 3/replicas: 1/'" || fail "no warning of a compactor"
! warns_of_votes 2 claim || fail "a warning of readers with claims"
! warns_of_votes 3 : || fail "a warning although three writers hold the majority"
finish
