#!/bin/sh
# replisim check judges what clients see: the pods behind their Services, Arc's write buffer and write-ahead log, and
# what follows later from a lost or unregistered file.
# usage: test_check_clients.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_fixes.sh
. "$2/tests/cli/lib_fixes.sh"

# workload NAME ROLE REPLICAS [VARIABLE=VALUE...]: prints a StatefulSet of Arc $version on volumes of $class.
workload()
{
    cat <<END
---
{apiVersion: v1, kind: Service, metadata: {name: $1},
  spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: $1}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: $1}
spec:
  serviceName: $1
  replicas: $3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: $1}}
  volumeClaimTemplates: [{metadata: {name: data},
    spec: {storageClassName: $class, accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Gi}}}}]
  template:
    metadata: {labels: {app: $1, part: db}}
    spec:
      containers:
        - name: arc
          image: arc:$version
          readinessProbe: {httpGet: {path: /ready, port: 8000}, periodSeconds: 2}
          volumeMounts: [{name: data, mountPath: /app/data}]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ARC_CLUSTER_ADVERTISE_ADDR, value: "\$(POD).$1:9100"}
            - {name: ARC_CLUSTER_RAFT_ADVERTISE_ADDR, value: "\$(POD).$1:9200"}
END
    role=$2
    shift 3
    for pair in CLUSTER_ENABLED=true CLUSTER_REPLICATION_ENABLED=true CLUSTER_SHARED_SECRET=made-up \
        INGEST_MAX_BUFFER_AGE_MS=5000 INGEST_MAX_BUFFER_SIZE=50000 "CLUSTER_ROLE=$role" "$@"; do
        printf '            - {name: ARC_%s, value: "%s"}\n' "${pair%%=*}" "${pair#*=}"
    done
}

# service NAME LABEL [PORT]
service()
{
    printf -- '---\n{apiVersion: v1, kind: Service, metadata: {name: %s}, spec: {selector: {%s}, ports: [{port: %s}]}}\n' \
        "$1" "$2" "${3:-8000}"
}

# check CODE OPERATION [OPTION...]: checks in.yaml with one seed. Arc's unregistered files are not the subject.
check()
{
    wanted=$1 operation=$2
    shift 2
    rm -rf out
    run check in.yaml --verbose --only "$operation" --seeds "$seed..$seed" --data "$size" --file-size "$size" \
        --at-most unregistered=99 --no-strict --out out "$@"
    expect "$wanted" '' "$title: $(cat out.txt)"
}

# failures TEXT: these are the kinds and workloads of the failing symptoms.
failures()
{
    found=$(json out/check.json '" ".join(each["id"].split("/", 1)[1]
        for operation in report["operations"] for each in operation["symptoms"] if each["is_failure"])')
    [ "$found" = "$1" ] || fail "$title: the failures are '$found', not '$1'"
}

version=26.09.4 class=network seed=1 size=64KiB

# ---- Services ----

while IFS='|' read -r first second routes; do
    title="the Services '$first' and '$second'"
    {
        workload in writer 3 && workload out reader 2
        eval "${first:+service $first}" && eval "${second:+service $second}"
    } >in.yaml
    run import-k8s in.yaml
    has out.txt "c.params, $routes)" 'clients send queries' 'clients send writes'
done <<'END'
||{}
a 'app: in'|b 'app: out'|{ queries = { "out" }, writes = { "in" } }
threads 'app: in'|b 'app: out'|{ queries = { "out" }, writes = { "in" } }
a 'app: in'||{ writes = { "in" } }
a 'part: db'||{ queries = { "in", "out" }, writes = { "in", "out" } }
a 'part: db' 9100||{}
query 'app: in'|b 'app: out'|{ queries = { { "out" }, { "in" } }, writes = { "in" } }
a 'statefulset.kubernetes.io/pod-name: in-1'||{ writes = { "pod/in-1" } }
a 'app: out, apps.kubernetes.io/pod-index: "1"'||{ queries = { "pod/out-1" } }
a 'statefulset.kubernetes.io/pod-name: in-0'|b 'app: in'|{ writes = { { "pod/in-0" }, { "in" } } }
a 'app: in'|b 'app: in'|{ writes = { "in" } }
a 'statefulset.kubernetes.io/pod-name: out-0'|b 'statefulset.kubernetes.io/pod-name: out-1'|{ queries = { "pod/out-0", "pod/out-1" } }
END

title="a Service for clients that selects no pod"
{
    workload in writer 1 && service typo 'app: inn' && service beyond 'apps.kubernetes.io/pod-index: "1"'
    service other 'app: web' 3000
} >in.yaml
run import-k8s in.yaml
has out.txt 'Service typo selects no pod' 'Service beyond selects none'
lacks out.txt 'Service other selects none'

title="the only pods behind the Services crash, and are neither first nor last"
{
    workload in writer 3 WAL_ENABLED=true && workload out reader 3
    service a 'statefulset.kubernetes.io/pod-name: in-1' && service b 'app: out, apps.kubernetes.io/pod-index: "1"'
} >in.yaml
check 1 pod-crash --no-fixes --at-most no_writer=0s --at-most no_reader=0s
has out.txt 'writes are refused' 'no reader answers queries'

title="a working Service does not hide the outage of another"
{ service c 'app: in' && service d 'app: out'; } >>in.yaml
check 1 pod-crash --no-fixes --at-most no_writer=0s --at-most no_reader=0s
has out.txt 'writes are refused' 'no reader answers queries'

title="the output names what is added to a limit, and where a limit does not apply"
{ workload in writer 1 WAL_ENABLED=true && workload out reader 2; } >in.yaml
check 0 delete-all --no-fixes --at-most no_writer=0s
has out/index.html 'without a limit: no_reader, no_writer, no_leader in delete-all'
check 0 pod-crash --no-fixes --at-most no_writer=7s
has out/index.html 'no_reader=5s, no_writer=7s + ' 'no_leader=10s + '
lacks out/index.html 'without a limit'

title="incomplete results count only on pods that clients query"
{ workload in writer 3 WAL_ENABLED=true && workload out reader 1; } >in.yaml
check 0 partition --no-fixes --at-most incomplete=1h
has out/check.json '"partition/incomplete/in"'
service b 'app: out' >>in.yaml
check 0 partition --no-fixes
lacks out/check.json '"partition/incomplete/in"'
lacks out/check.json 'Reconciliation deletes'

title="reconciliation deletes unregistered files"
check 0 partition --no-fixes --config reconciliation.enabled=true --config reconciliation.manifest_only_dry_run=false
has out/check.json 'will be lost. Reconciliation deletes such a file'

# ---- The write buffer ----

title="the last flush of a stopping writer stays behind"
seed=2
check 1 rolling-restart --no-fixes --network 2MB/s
failures incomplete/out
has out/index.html 'in-0 (not queried)'
[ "$(json out/check.json 'report["operations"][0]["incomplete_s"] > 200')" = True ] || fail "$title: $(cat out.txt)"

title="a removed writer takes its last file along, which is one finding"
seed=4 # With seed 2, another file is late at the same time, which is a second finding.
check 1 scale --no-fixes --network 2MB/s
failures stuck/in

title="a crash without a write-ahead log"
seed=1
{ workload in writer 1 && workload out reader 1; } >in.yaml
check 1 pod-crash
failures lost/in
has out.txt 'of acknowledged rows are destroyed' 'Set ARC_WAL_ENABLED=true in in.'
[ "$(echo out/fix-*)" = out/fix-1-statefulset-in.yaml ] || fail "$title: the patches are $(echo out/fix-*)"
run run out/pod-crash.lua
expect 1 '' "$title: its scenario"

workload in writer 1 >in.yaml
printf '[wal]\nenabled = true\n' >wal.toml
check 0 pod-crash --config wal.toml

title="a write-ahead log on no volume"
workload in writer 1 WAL_ENABLED=true WAL_DIRECTORY=/tmp/wal >in.yaml
check 1 pod-crash
has out.txt 'no volume is mounted at wal.directory' 'Set ARC_WAL_DIRECTORY=/app/data/wal in in.'
has out/check.json 'because the write-ahead log in /tmp/wal is deleted with the container'
lacks out/check.json ARC_WAL_ENABLED

title="a fix that turns the log on also moves it"
workload in writer 1 WAL_DIRECTORY=/tmp/wal >in.yaml
check 1 pod-crash
has out/fix-1-statefulset-in.yaml ARC_WAL_ENABLED /app/data/wal

title="a write-ahead log on an emptyDir survives the container, but not the pod"
workload in writer 1 WAL_ENABLED=true "WAL_DIRECTORY=/wal/\$(POD)" |
    sed 's,volumeMounts: \[,&{name: wal\, mountPath: /wal}\, ,; s/^      containers:/      volumes: [{name: wal, emptyDir: {}}]\n&/' >in.yaml
check 0 pod-crash --no-fixes
check 1 node-loss --no-fixes
has out/check.json 'write buffer' 'log in /wal/POD is on a volume that is deleted with the pod' \
    'Set ARC_WAL_DIRECTORY to /app/data/wal'

# logged_on VOLUME [CLAIM]: prints a writer whose log is on an entry of `volumes`, or on a second claim template.
logged_on()
{
    workload in writer 1 WAL_ENABLED=true WAL_DIRECTORY=/wal |
        sed "s,volumeMounts: \[,&{name: wal\, mountPath: /wal}\, ,; s|^      containers:|      volumes: [$1]\n&|
            s|volumeClaimTemplates: \[|&${2:+$2, }|" >in.yaml
}

title="a write-ahead log on a hostPath stays behind on a lost Node"
logged_on '{name: wal, hostPath: {path: /mnt/wal}}'
check 1 node-loss --no-fixes
has out/check.json 'rows in 1 write buffer' 'log in /wal is on a volume that stays behind'

title="a write-ahead log on a volume of unknown lifetime"
logged_on '{name: wal, csi: {driver: made.up}}'
run import-k8s in.yaml
has out.txt '["wal.enabled"] = false' 'may be deleted with the pod'

title="a write-ahead log in an unknown directory"
workload in writer 1 WAL_ENABLED=true WAL_DIRECTORY=x | sed 's/value: "x"/valueFrom: {secretKeyRef: {name: a, key: b}}/' >in.yaml
check 1 pod-crash --no-fixes
has out/check.json 'ARC_WAL_DIRECTORY is unknown' 'write buffer'

title="a write-ahead log on a second claim"
logged_on '' '{metadata: {name: wal}, spec: {storageClassName: network}}'
run import-k8s in.yaml
has out.txt '["wal.enabled"] = true'
lacks out.txt pinned

title="a local claim for the log ties the pod to its Node"
logged_on '' '{metadata: {name: wal}, spec: {storageClassName: local-ssd}}'
run import-k8s in.yaml
has out.txt 'pinned = true' 'lost with the Node'

title="a power loss with a log that is never synced"
workload in writer 1 WAL_ENABLED=true WAL_SYNC_MODE=async >in.yaml
check 1 node-loss --no-fixes
has out.txt 'ARC_WAL_SYNC_MODE=fdatasync'

title="Arc never syncs a log with an unknown mode"
workload in writer 1 WAL_ENABLED=true WAL_SYNC_MODE=FSYNC >in.yaml
check 1 node-loss --no-fixes
has out.txt 'ARC_WAL_SYNC_MODE is not fsync' 'ARC_WAL_SYNC_MODE=fdatasync'

title="the log of 26.06.3 would not help"
version=26.06.3
workload in writer 1 >in.yaml
check 1 pod-crash
has out/check.json 'are lost from the write buffer of in-0' wal-deleted-at-start 'Upgrade to Arc'
lacks out/check.json '"fix"'

title="the table shows destroyed and unregistered files apart"
{ workload in writer 3 && workload out reader 1; } >in.yaml
check 1 pod-crash --no-fixes --at-most unregistered=0 --at-most lost=9
failures unregistered/in
has out/check.json '"pod-crash/lost/in"'
grep -q '^pod crash  *FAIL  *[0-9.]* .iB\*  *[0-9.]* .iB ' out.txt || fail "$title: $(cat out.txt)"

title="the log of 26.09.2 doubles rows"
version=26.09.2
workload in writer 1 >in.yaml
check 1 pod-crash --no-fixes
has out/check.json 'Upgrade to Arc'
has out/pod-crash.lua 'release = "26.09.2"'
version=26.09.4

title="the pause uses up the shutdown"
workload in writer 1 SERVER_SHUTDOWN_TIMEOUT=10 >in.yaml
check 1 rolling-restart
failures lost/in
has out.txt 'Set ARC_SERVER_SHUTDOWN_TIMEOUT=30'
workload in writer 1 SERVER_SHUTDOWN_TIMEOUT=30s >in.yaml
check 0 rolling-restart
has out.txt 'as 0, which selects the default'

title="27.01 keeps time for the last flush"
version=27.01.1
workload in writer 1 SERVER_SHUTDOWN_TIMEOUT=10 >in.yaml
check 0 rolling-restart --no-fixes

title="a grace period within the pause of 27.01"
workload in writer 1 SERVER_SHUTDOWN_TIMEOUT=20 | sed 's/^      containers:/      terminationGracePeriodSeconds: 3\n&/' >in.yaml
check 1 rolling-restart --no-fixes
has out/check.json 'a fifth of server.shutdown_timeout'
lacks out/check.json 'pause of 10 s' 'Set ARC_SERVER_SHUTDOWN_TIMEOUT'

title="27.01 syncs its log before it acknowledges, in any sync mode"
workload in writer 1 WAL_ENABLED=true WAL_SYNC_MODE=async >in.yaml
check 0 node-loss --no-fixes
lacks out/check.json 'write buffer of'
workload in writer 1 WAL_ENABLED=true WAL_SYNC_MODE=async WAL_ACK_MODE=queued >in.yaml
check 1 node-loss --no-fixes
has out.txt 'ARC_WAL_ACK_MODE=durable'
lacks out.txt ARC_WAL_SYNC_MODE=fdatasync
version=26.09.4

title="the only writer may probe /ready/write"
workload in writer 1 | sed 's,/ready,&/write,' >in.yaml
check 0 rolling-restart --no-fixes
has out/rolling-restart.lua '"/ready/write"'

# ---- Limits on what clients see ----

title="no_writer"
has out/check.json 'writes are refused for'
has out/index.html 'no writer' 'visible.p99'
check 1 rolling-restart --no-fixes --at-most no_writer=1s
failures no_writer/in
has out.txt 'no writer  '

title="visible follows the age of the buffer"
check 1 rolling-restart --no-fixes --at-most visible.p50=1.5s
failures visible
has out.txt 'half of all acknowledged writes take' 'visible.p50  '
check 0 rolling-restart --no-fixes --at-most visible.p50=1.5s --config ingest.max_buffer_age_ms=100

title="shrink keeps the bundled module"
check 1 rolling-restart --no-fixes --at-most no_writer=1s
run shrink out/rolling-restart.lua --seed 1 --out small.lua
expect 0 '' "$title"
run run small.lua --seed 1
expect 1 '' "$title"

# ---- A lost file and the query gate ----

title="a lost file closes the gate of a reader that restarts"
class=local seed=1 size=8MiB
for gate in false true; do
    { workload in writer 3 WAL_ENABLED=true && workload out reader 2 CLUSTER_QUERY_GATE_ON_CATCHUP=$gate; } >in.yaml
    service b 'app: out' >>in.yaml
    check "$([ $gate = true ] && echo 1 || echo 0)" node-loss --no-fixes --network 3MB/s --at-most incomplete=1h
    has out/check.json 'before there was time to make a copy'
done
has out/check.json '"node-loss/stuck/out"' 'a lost file stays registered, so out-0 refuses all queries' \
    'DELETE /api/v1/cluster/files' 'the query gate is on, and a writer can lose files'

# ---- Only the primary takes writes ----

class=network seed=1 size=64KiB
others='--at-most incomplete=1h --at-most lost=9'
# shellcheck disable=SC2086 # The options are split on purpose.
{
    title="failover is off unless the manifests turn it on" version=27.01.1
    workload in writer 3 WAL_ENABLED=true >in.yaml
    check 1 node-loss $others
    failures no_writer/in
    has out.txt 'no writer' 'no_writer=5s' 'Failover is off in' 'ARC_CLUSTER_FAILOVER_ENABLED'

    title="a failover and a partition are tolerated"
    workload in writer 3 WAL_ENABLED=true CLUSTER_FAILOVER_ENABLED=true | sed 's,/ready,/ready/read,' >in.yaml
    check 0 node-loss,partition $others
    has out/check.json '"node-loss/no_writer/in"' '"partition/no_writer/in"' writer_failover
    has out/partition.lua '"/ready/read"'

    title="a planned stop of the primary is a defect of the release"
    check 1 rolling-restart $others
    failures no_writer/in
    has out.txt no-primary-handover

    title="pods with the role standalone have no primary"
    workload in writer 3 WAL_ENABLED=true | sed '/ARC_CLUSTER_ROLE/s/writer/standalone/' >in.yaml
    check 0 node-loss --no-fixes $others
    has out/node-loss.lua 'role = "standalone"'

    title="an older version has the limit on no_writer too, but no /ready/read" version=26.09.4
    workload in writer 3 WAL_ENABLED=true CLUSTER_FAILOVER_ENABLED=false | sed 's,/ready,/ready/read,' >in.yaml
    check 1 node-loss --no-fixes $others
    failures cannot_start/in/the-readinessprobe-would-always-fail-because-arc-has-no-suc
    has out/check.json 'cluster.failover_enabled is off'
    has out/node-loss.lua 'no_writer = "5s"'
}

finish
