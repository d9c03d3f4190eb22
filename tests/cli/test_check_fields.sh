#!/bin/sh
# replisim check: whatever is in the input is simulated, harmless, not judged, or a finding. Users accept the items by
# name, so never change a name in this file.
# usage: test_check_fields.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# A row replaces one of the comments.
cat >sound.yaml <<'END'
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
  # metadata
spec:
  serviceName: db
  replicas: 2
  selector: {matchLabels: {app: db}}
  # spec
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
      # claim
  template:
    metadata:
      labels: {app: db}
      # template
    spec:
      # pod
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}
      containers:
      # sidecar
      - name: arc
        image: arc:26.09.4
        command:
        - sh
        - -c
        - |
          # before
          case $POD in *-0) export ARC_CLUSTER_RAFT_BOOTSTRAP=true ;; esac # bootstrap
          exec ./arc # start
        volumeMounts: [{name: data, mountPath: /app/data}]
        # container
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: ARC_CLUSTER_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_REPLICATION_ENABLED, value: "true"}
        - {name: ARC_CLUSTER_ROLE, value: writer}
        - {name: ARC_LICENSE_KEY, value: hunter2}
        - {name: ARC_CLUSTER_SHARED_SECRET, value: hunter2} # secret
        - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "$(POD).db:9100"}
        - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "$(POD).db:9200"}
        - {name: ARC_CLUSTER_SEEDS, value: "db-0.db:9100"}
        # env
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  clusterIP: None
  selector: {app: db}
  # service
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: db}}}
---
# object
END

# Each row has the names that are not judged and, after "!", the ids of the findings. A place and its text follow.
# Neither depends on the load, so a light one saves most of the time.
while IFS='@' read -r expected place text; do
    TEXT=$text awk -v place="# $place" '
        substr($0, length($0) - length(place) + 1) == place { match($0, /^ */); $0 = substr($0, 1, RLENGTH) ENVIRON["TEXT"] }
        1' sound.yaml >edited.yaml
    run check edited.yaml --only scale --seeds 1 --data 64KiB --ingest 1/min --no-fixes --jobs 1 --json
    [ "$code" -le 1 ] || fail "$text: exit code $code: $(cat err.txt)"
    found=$(python3 -c 'import json, sys
check = json.load(sys.stdin)
ids = ["!" + each["id"].split("/")[3] for each in check["findings"] if each["id"].startswith("start/")]
print(*[each["name"] for each in check["not_judged"]], *ids)' <out.txt) || true
    [ "$found" = "$expected" ] || fail "$text: '$found', not '$expected'"
    ! grep -q hunter2 out.txt err.txt || fail "$text: a secret is shown"
done <<'END'
@pod@
@pod@dnsPolicy: ClusterFirst
@pod@dnsConfig: {nameservers: []}
@pod@hostNetwork: false
!no-cluster-dns@pod@hostNetwork: true
absent/PriorityClass/high@pod@priorityClassName: high
@pod@priorityClassName: system-cluster-critical
absent/ServiceAccount/db@pod@serviceAccountName: db
@pod@serviceAccountName: default
@pod@securityContext: {runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
volume-owner/db@pod@securityContext: {runAsUser: 1000}
!unwritable-directory-runasuser@pod@securityContext: {runAsUser: 2000, fsGroup: 2000}
field/db/readinessGates.0@pod@readinessGates: [{conditionType: example.com/registered}]
field/db/volumes.n.nfs@pod@volumes: [{name: "n", nfs: {server: s, path: /}}]
@pod@volumes: [{name: tmp, emptyDir: {medium: Memory}}]
field/db/persistentVolumeClaimRetentionPolicy.whenDeleted@spec@persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
field/db/volumeClaimTemplates.data.spec.storageClassName@claim@storageClassName: ""
@claim@storageClassName: gp3
field/db/ordinals.start no-bootstrap !seed-no-pod@spec@ordinals: {start: 1}
@container@resources: {limits: {memory: 4Gi, cpu: 2}, requests: {cpu: 0.1}}
field/db/containers.arc.resources.limits.memory@container@resources: {limits: {memory: 256Mi}}
field/db/containers.arc.resources.limits.cpu@container@resources: {limits: {cpu: 500}}
field/db/containers.arc.imagePullPolicy@container@imagePullPolicy: Never
@template@annotations: {prometheus.io/scrape: "true", sidecar.istio.io/inject: "false"}
field/db/template.metadata.annotations.linkerd.io/inject@template@annotations: {linkerd.io/inject: enabled}
field/db/metadata.annotations.helm.sh/hook@metadata@annotations: {helm.sh/hook: pre-upgrade, helm.sh/hook-weight: "1"}
!unknown-field-selecter-db-spec-selecter@service@selecter: {app: db}
!unknown-field-limit-db-spec-template-spec-containers-arc-re@container@resources: {limit: {}}
!wrong-type-revisionhistorylimit-db-spec-revisionhistorylimit@spec@revisionHistoryLimit: 3000000000
!wrong-type-resources-db-spec-template-spec-containers-arc-r@container@resources: [hunter2]
@env@- {name: ARC_LOG_LEVEL, value: debug}
@env@- {name: TZ, value: UTC}
@env@- {name: ARC_SERVER_MAX_PAYLOAD_SIZE, value: 2GB}
setting/db/ARC_SERVER_MAX_PAYLOAD_SIZE@env@- {name: ARC_SERVER_MAX_PAYLOAD_SIZE, value: 2e3MB}
setting/db/ARC_TIERED_STORAGE_ENABLED@env@- {name: ARC_TIERED_STORAGE_ENABLED, value: "true"}
setting/db/ARC_SOMETHING@env@- {name: ARC_SOMETHING, value: hunter2}
setting/db/ARC_CLUSTER_MAX_STALENESS@env@- {name: ARC_CLUSTER_MAX_STALENESS, value: 5m}
!misspelled-setting-arc-query-gate-on-catchup@env@- {name: ARC_QUERY_GATE_ON_CATCHUP, value: "true"}
misspelled-setting/db/WAL_ENABLED@env@- {name: WAL_ENABLED, value: "true"}
absent-source/db/ConfigMap_c@container@envFrom: [{configMapRef: {name: c}}]
absent-source/db/Secret_s@secret@- {name: ARC_CLUSTER_SHARED_SECRET, valueFrom: {secretKeyRef: {name: s, key: k, optional: true}}}
@secret@- {name: ARC_CLUSTER_SHARED_SECRET, valueFrom: {secretKeyRef: {name: s, key: k}}}
@before@set -eu; echo "starting $POD" >&2; cd /app
@before@export ARC_CLUSTER_NODE_ID="$(hostname)"
@bootstrap@if [ "${HOSTNAME##*-}" = 0 ]; then export ARC_CLUSTER_RAFT_BOOTSTRAP=true; fi
no-bootstrap@bootstrap@case $POD in *-0) ARC_CLUSTER_RAFT_BOOTSTRAP=true ;; esac
no-bootstrap@bootstrap@case $POD in arc-0) export ARC_CLUSTER_RAFT_BOOTSTRAP=true ;; esac
!several-bootstraps@bootstrap@case $POD in db-*) export ARC_CLUSTER_RAFT_BOOTSTRAP=true ;; esac
script/db no-bootstrap@bootstrap@case $UNSET in *-0) export ARC_CLUSTER_RAFT_BOOTSTRAP=true ;; esac
script/db no-bootstrap@before@migrate --all
script/db no-bootstrap@before@[ -f /app/data/keep ] || rm -rf /app/data/*
script/db no-bootstrap@before@echo "unclosed
script/db no-bootstrap@start@exec ./arc --config /etc/arc.toml
script/db@before@[ $POD = db-1 ] && export ARC_CLUSTER_RAFT_DATA_DIR=/app/data/other
script/db no-bootstrap@before@set -e; [ "$POD" = db-9 ]
no-exec/db@start@./arc
!all-pods-have-the-same-arc-cluster-node-id-so-the-cluster-w@before@export ARC_CLUSTER_NODE_ID=one
no-bootstrap !deletes-data-start-script-@before@cd data && rm -rf raft; cd ..
no-bootstrap !node-never-starts@start@exec sleep infinity
@container@lifecycle: {preStop: {exec: {command: [sh, -c, sleep 5]}}, postStart: {exec: {command: [echo, up]}}}
hook/db/preStop@container@lifecycle: {preStop: {exec: {command: [sh, -c, "kill -9 1"]}}}
!never-succeeds-hook-poststart@container@lifecycle: {postStart: {exec: {command: [sh, -c, "exit 1"]}}}
@container@readinessProbe: {exec: {command: [curl, -sf, "http://localhost:8000/ready"]}}
probe/db/readinessProbe@container@readinessProbe: {exec: {command: [cat, /tmp/ready]}}
sidecar/db/s@sidecar@- {name: s, image: exporter}
@sidecar@- {name: s, image: busybox, command: [sh, -c, "while true; do date; sleep 60; done"]}
sidecar/db/s@sidecar@- {name: s, image: busybox, command: [sh, -c, "while true; do date; break; done"]}
sidecar/db/s@sidecar@- {name: s, image: busybox, command: [sleep, infinity], readinessProbe: {tcpSocket: {port: 1}}}
sidecar/db/s@sidecar@- {name: s, image: busybox, command: [cat], tty: true}
!sidecar-exits-s@sidecar@- {name: s, image: alpine, args: [sh, -c, "cp /a /b && echo done"]}
!deletes-data-sidecar-s@sidecar@- {name: s, image: busybox, args: [sh, -c, "while :; do find /d -mtime +1 -delete; sleep 60; done"], volumeMounts: [{name: data, mountPath: /d}]}
@pod@initContainers: [{name: i, image: busybox, command: [echo, hello]}]
@pod@initContainers: [{name: i, image: "debian:12", command: [bash, -c, "echo hello"]}]
init-container/db/i@pod@initContainers: [{name: i, image: alpine, command: [/bin/bash, -c, "echo hello"]}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, env: [{name: PATH, value: /x}], command: [sleep, "1"]}]
@pod@initContainers: [{name: i, image: "busybox:1.36", command: [chmod, "777", /d], volumeMounts: [{name: data, mountPath: /d}]}]
init-container/db/i@pod@initContainers: [{name: i, image: "busybox:typo", command: [chmod, "777", /d], volumeMounts: [{name: data, mountPath: /d}]}]
init-container/db/i@pod@initContainers: [{name: i, image: a.example/busybox, command: [chmod, "777", /d], volumeMounts: [{name: data, mountPath: /d}]}]
@pod@initContainers: [{name: i, image: busybox, command: [echo], resources: {limits: {cpu: 100m, memory: 64Mi}, requests: {cpu: 1m}}}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [echo], resources: {limits: {cpu: 100}}}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [echo], resources: {limits: {cpu: 1m}}}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [echo], resources: {limits: {memory: 64Gi}}}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [echo], resources: {limits: {ephemeral-storage: 1Gi}}}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [echo], resources: {limits: {nvidia.com/gpu: 1}}}]
@pod@initContainers: [{name: i, image: alpine, command: [/bin/sh, -c, "/bin/echo; id"]}]
init-container/db/i@pod@initContainers: [{name: i, image: alpine, command: [/bin/id]}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [/usr/bin/sh, -c, echo]}]
init-container/db/i@pod@initContainers: [{name: i, image: debian, command: [ash, -c, echo]}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [tini, --, echo]}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [echo], volumeMounts: [{name: data, mountPath: /bin}]}]
init-container/db/i@pod@initContainers: [{name: i, image: a.example/busybox, command: [chown, "1000", /d], volumeMounts: [{name: data, mountPath: /d}]}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [sh, -c, "until nslookup db; do sleep 1; done"]}]
init-container/db/i@pod@initContainers: [{name: i, image: busybox, command: [rm, -rf, /d/lost+found], volumeMounts: [{name: data, mountPath: /d}]}]
!deletes-data-init-container-i@pod@initContainers: [{name: i, image: tools, command: [sh, -c, "rm -rf /d/* || true"], volumeMounts: [{name: data, mountPath: /d, subPath: arc}]}]
@object@{apiVersion: v1, kind: ServiceAccount, metadata: {name: db}}
@object@{apiVersion: example.com/v1, kind: Queue, metadata: {name: q}, spec: {selector: {app: other}}}
object/Backup/b@object@{apiVersion: example.com/v1, kind: Backup, metadata: {name: b}, spec: {selector: {app: db}}}
object/ScaledObject/s@object@{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: s}, spec: {scaleTargetRef: {name: db}}}
object/PeerAuthentication/p@object@{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: p}, spec: {mtls: {mode: STRICT}}}
@object@{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {template: {spec: {containers: [{name: c, image: curl}]}}}}
object/Job/j@object@{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {template: {spec: {containers: [{name: c, image: a}], volumes: [{name: v, persistentVolumeClaim: {claimName: data-db-0}}]}}}}
END

# Each row says whether an init container provably leaves the volume writable. The pod's fsGroup, the container's user
# and its script follow.
while IFS='@' read -r expected group user script; do
    sed "s|# pod|securityContext: {runAsUser: 1000${group:+, fsGroup: $group}}\\
      initContainers: [{name: i, image: busybox, securityContext: {runAsUser: $user}, command: [sh, -ec, '$script'], \
volumeMounts: [{name: data, mountPath: /d}, {name: data, mountPath: /ro, readOnly: true}, \
{name: data, mountPath: /e}, {name: data, mountPath: /e/keys, readOnly: true}]}]|" sound.yaml >edited.yaml
    run check edited.yaml --only scale --seeds 1 --data 64KiB --ingest 1/min --no-fixes --jobs 1 --json
    [ "$code" -le 1 ] || fail "$script: exit code $code: $(cat err.txt)"
    found=yes
    if grep -Eq '"(init-container/db/i|volume-owner/db)"' out.txt; then found=no; fi
    [ "$found" = "$expected" ] || fail "$group, $user, $script: $found, not $expected"
done <<'END'
yes@1000@1000@mkdir -p /d/arc /d/wal/a
yes@1000@1000@mkdir -p /d/wal; chmod -R 750 /d/wal
yes@@0@chown -R 1000:1000 /d
yes@@0@mkdir -p /d/a/b; chown -R 1000 /d; chmod 0700 /d
yes@@0@chmod 777 /d
yes@1000@0@chmod -R g+rwX /d
yes@1000@0@mkdir -p /d/a; chmod 775 /d/a
no@@1000@mkdir -p /d/arc
no@1000@1000@mkdir /d/arc
no@1000@1000@mkdir -p /ro/arc
no@1000@1000@mkdir -p /elsewhere
no@1000@1000@mkdir -p /d/arc.db
no@1000@1000@mkdir -p -m 500 /d/arc
no@1000@1000@mkdir -p /d/arc; chmod 500 /d/arc
no@1000@1000@chmod 777 /d
no@1000@1000@chown 1000 /d
no@1000@2000@mkdir -p /d/arc
no@1000@0@mkdir -p /d/arc
no@1000@0@mkdir -p /d/a/b; chown 1000 /d/a/b
no@1000@0@chown -R 1000 /d; mkdir -p /d/arc
no@1000@0@chown -R 2000 /d
no@1000@0@chown -R 1000 /d/absent
no@1000@0@chmod 755 /d
no@1000@0@chmod -R g-w /d
no@1000@0@chmod 700 /d; chmod a+w /d
no@1000@0@chmod 770 /d; mkdir -p /d/a; chmod 770 /d/a
no@@0@chmod 775 /d
no@@0@chown -R 1000: /d
no@@0@chown 1000 /d -R
no@@0@/usr/bin/chown -R 1000 /d
no@@0@chown -R 1000 /d/absent/..
no@@0@chown -R 1000 /e
no@@0@chmod -R 777 /e/
no@@0@mkdir -p /d/a; chown 1000 /d/a
END

# A script may provide the secret, so that its absence proves nothing.
sed '/# secret/d; s|# before|. /secrets/env|' sound.yaml >edited.yaml
run check edited.yaml --only scale --seeds 1 --data 64KiB --ingest 1/min --no-fixes --jobs 1 --json
grep -q '"required-variables/db"' out.txt || fail "a sourced file: $(cat out.txt err.txt)"
! grep -q cannot_start out.txt || fail "a sourced file gives a finding"

sed 's/# spec/minReadySecond: 5/' sound.yaml >edited.yaml
run import-k8s edited.yaml
tr -s ' \n' ' ' <err.txt | grep -q 'Did you mean minReadySeconds?' || fail "no suggestion: $(cat err.txt)"
finish
