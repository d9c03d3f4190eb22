#!/bin/sh
# replisim import-k8s simulates what is deployed: the release of the image, and the configuration as Arc reads it.
# usage: test_import_setup.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# variables NAME=VALUE...: prints entries of `env`; ARC_CLUSTER_ precedes a name that does not begin with ARC_.
variables()
{
    for pair in "$@"; do
        case $pair in ARC_*) ;; *) pair=ARC_CLUSTER_$pair ;; esac
        printf '{name: %s, value: "%s"}, ' "${pair%%=*}" "${pair#*=}"
    done
}

# begin TITLE: starts a case with a workload that Arc runs as it stands.
begin()
{
    title=$1
    name=metrics replicas=3 image=basekicklabs/arc:26.09.4 data=/app/data
    base=$(variables ENABLED=true ROLE=writer SHARED_SECRET=hunter2 ARC_LICENSE_KEY=hunter2)
    # shellcheck disable=SC2016 # for Kubernetes
    base="{name: HOST, valueFrom: {fieldRef: {fieldPath: metadata.name}}}, $base $(variables 'RAFT_ADVERTISE_ADDR=$(HOST):9200')"
    env=$(variables REPLICATION_ENABLED=true)
    container='' mounts='' volumes='' spec=''
    : >in.yaml
}

# workload: appends a StatefulSet, made of the variables above, to in.yaml.
workload()
{
    # shellcheck disable=SC2016 # for the pod's shell
    start='args: ["case $HOSTNAME in *-0) export ARC_CLUSTER_RAFT_BOOTSTRAP=true;; esac; exec ./arc"]'
    case $image:$container:$env in
    *replisim* | *args:* | *:command:* | *RAFT_BOOTSTRAP*) start= ;;
    esac
    cat >>in.yaml <<END
---
kind: StatefulSet
metadata: {name: $name}
spec:
  replicas: $replicas
  $spec
  volumeClaimTemplates: [{metadata: {name: store}}]
  template:
    metadata: {labels: {app: $name}}
    spec:
      volumes: [$volumes]
      containers:
        - name: server
          image: "$image"
          ports: [{name: http, containerPort: 8000}]
          env: [$base $env]
          volumeMounts: [{name: store, mountPath: $data}, $mounts]
          $start
          $container
END
}

# object KIND NAME FIELDS
object()
{
    printf -- '---\n{kind: %s, metadata: {name: %s}, %s}\n' "$1" "$2" "$3" >>in.yaml
}

# imports [OPTION...]: adds the workload and writes s.lua. No secret may leak.
imports()
{
    workload
    run import-k8s in.yaml --out s.lua "$@"
    expect 0 '^Simulated:' "$title"
    lacks s.lua hunter2
    lacks err.txt hunter2
}

# refused PATTERN [OPTION...]
refused()
{
    pattern=$1
    shift
    workload
    rm -f s.lua
    run import-k8s in.yaml --out s.lua "$@"
    expect 2 "$pattern" "$title"
    [ ! -e s.lua ] || fail "$title: a scenario was written"
}

# ---- The release ----

digest=@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
newest=$(newest_arc | cut -d ' ' -f 1)
while read -r tagged release warning; do
    begin "$tagged"
    image=$tagged
    imports
    has s.lua "release = \"$release\""
    if [ -n "$warning" ]; then has s.lua "c:warn(\"$warning"; else lacks s.lua c:warn; fi
done <<END
ghcr.io/basekick-labs/arc:26.09.2 26.09.2 Arc 26.09.2 has defects of replication
mirror.example:5000/cache/arc:v26.09.4-fips$digest arc-26.09
mirror.example/basekick-labs-arc:26.09.3 arc-26.09
arc:26.05.1 26.05.1 Arc 26.05.1 has no model
arc:26.06 arc Arc 26.06 has no model
arc:26.09.1 arc Arc 26.09.1 has no model
arc:26.09.10 arc-26.09 Arc 26.09.10 may differ
arc:99.01.1 arc-27.01 Arc 99.01.1 may differ
arc:latest $newest The image arc:latest names no version
arc:current $newest The image arc:current names no version
mirror.example:5000/arc $newest The image arc names no version
arc$digest $newest The image arc@sha256
example/arc/search:26.09.4 current The image search:26.09.4 is not Arc
registry.example/replisim:1.0 current
END

for old in 26.04.1 v25.12.1-fips 26.04; do
    begin "Arc $old"
    image=arc:$old
    refused '^in.yaml:[0-9]+: metrics: .*no peer replication'
done
# expect_finding yes|no: the last check found a mistake, besides the required fields that these excerpts omit.
expect_finding()
{
    grep /cannot_start/ out.txt | grep -v /invalid- >found.txt || true
    if [ "$1" = yes ]; then has found.txt /cannot_start/; else lacks found.txt /cannot_start/; fi
}

begin "--release overrides the tag"
image=arc:26.04.1
imports --release 26.09.4
has s.lua 'release = "arc-26.09"'
lacks s.lua c:warn
begin "--release says that a custom image is Arc"
image=example/tsdb:7 env=''
imports --release 26.06.3
has s.lua 'release = "26.06.3"' 'c:warn("Arc 26.06.3' 'replication_enabled = false'
begin "a wrong --release"
refused 'no peer replication' --release 26.03.2
refused 'unknown release' --release newest

# ---- Defaults and files ----

begin "replication is off by default"
env='' data=/srv
imports
has s.lua 'config = { replication_enabled = false, ' 'no volume is mounted at storage.local_path'
lacks s.lua 'volumeClaimTemplates = '
run run s.lua
expect 1 '' "$title"
has out.txt 'replication is off' 'writes were lost'

begin "pods without replication fail, although their volumes keep all files"
env='' replicas=2
imports
run run s.lua
expect 1 '' "$title"
has out.txt 'replication is off, so queries on writer-'

begin "clustering is off by default"
base='' data=/srv
imports
run run s.lua
expect 1 '' "$title"
has out.txt 'clustering is off' 'writes were lost'

begin "storage.local_path chooses the volume"
data=/srv env="$env $(variables ARC_STORAGE_LOCAL_PATH=/srv/files)"
mounts='{name: data, mountPath: /app/data}' volumes='{name: data, emptyDir: {}}'
imports
has s.lua volumeClaimTemplates 'raft_data_dir is not on the same volume'

toml='"[cluster]\nreplication_pull_workers = \"010\"\nreplication_queue_size = 7\nshared_secret = \"hunter2\"\n"'
while IFS='|' read -r mount volume more; do
    begin "arc.toml through $volume"
    object ConfigMap files "data: {arc.toml: $toml, prod.conf: $toml}"
    object Secret files "data: {arc.toml: $(printf '[cluster]\nreplication_queue_size=7\nreplication_pull_workers=8' | base64 -w0)}"
    mounts="{name: files, $mount}" volumes="{name: files, $volume}" container=$more
    env="$env $(variables REPLICATION_QUEUE_SIZE=9 ARC_STORAGE_LOCAL_PATH=/app/data/arc)"
    imports
    has s.lua 'config = { replication_pull_workers = "8", ' 'replication_queue_size = "9"'
done <<'END'
mountPath: /app/arc.toml, subPath: arc.toml|configMap: {name: files}|
mountPath: /app/arc.toml, subPath: prod.conf|configMap: {name: files}|
mountPath: /app/arc.toml, subPath: a/b|configMap: {name: files, items: [{key: prod.conf, path: a/b}]}|
mountPath: /app/arc.toml, subPath: arc.toml|secret: {secretName: files}|
mountPath: /conf/|projected: {sources: [{configMap: {name: files}}, {secret: {name: absent}}]}|workingDir: /conf
mountPath: /etc/arc|configMap: {name: files}|workingDir: /tmp
mountPath: /conf|configMap: {name: files}|args: ["cp /conf/arc.toml . && exec ./arc"]
END

begin "the image's own arc.toml hides /etc/arc"
object ConfigMap files "data: {arc.toml: $toml}"
mounts='{name: files, mountPath: /etc/arc}' volumes='{name: files, configMap: {name: files}}'
imports
has s.lua 'Arc does not read the mounted /etc/arc/arc.toml'
lacks s.lua replication_pull_workers

# ---- Variables ----

begin "envFrom, valueFrom, references and their order"
object ConfigMap first 'data: {REPLICATION_PULL_WORKERS: "2", REPLICATION_QUEUE_SIZE: "3", UNHEALTHY_THRESHOLD: "4"}'
object ConfigMap second 'data: {ARC_CLUSTER_REPLICATION_QUEUE_SIZE: "5", tries: "6", TENS: "7"}'
container='envFrom: [{prefix: ARC_CLUSTER_, configMapRef: {name: first}}, {configMapRef: {name: second}}]'
# shellcheck disable=SC2016
env="$env $(variables 'UNHEALTHY_THRESHOLD=$(TENS)0' 'HEALTH_CHECK_TIMEOUT=$$(TENS)' REPLICATION_FETCH_TIMEOUT_MS=10m REPLICATON=1)
            {name: ARC_CLUSTER_REPLICATION_RETRY_MAX_ATTEMPTS, valueFrom: {configMapKeyRef: {name: second, key: tries}}}"
imports
has s.lua 'replication_pull_workers = "2"' 'replication_queue_size = "5"' 'unhealthy_threshold = "70"' \
    'replication_retry_max_attempts = "6"' 'health_check_timeout = "0"' 'Arc reads \"10m\" as 0'
has err.txt ARC_CLUSTER_REPLICATON

begin "values from Secrets"
object Secret keys 'stringData: {workers: hunter2}'
base=$(variables ENABLED=true ROLE=writer)
env='{name: ARC_CLUSTER_SHARED_SECRET, valueFrom: {secretKeyRef: {name: absent, key: a}}},
            {name: ARC_CLUSTER_REPLICATION_ENABLED, valueFrom: {secretKeyRef: {name: absent, key: b}}},
            {name: ARC_CLUSTER_REPLICATION_PULL_WORKERS, valueFrom: {secretKeyRef: {name: keys, key: workers}}}'
imports
has s.lua 'replication_enabled = true' 'although Secret absent is not' 'It is assumed to be true' 'Arc misreads'
lacks s.lua 'would not start'

while IFS='|' read -r field mount volume variable; do
    begin "an absent source: $field$volume$variable"
    container=$field mounts=$mount volumes=$volume env="$env $variable"
    imports
    grep -qE 'c:warn.*(not in the input|are unknown)' s.lua || fail "$title: $(cat s.lua)"
done <<'END'
envFrom: [{configMapRef: {name: absent}}]|||
envFrom: [{secretRef: {name: absent, optional: true}}]|||
|{name: f, mountPath: /app/arc.toml, subPath: arc.toml}|{name: f, configMap: {name: absent}}|
|{name: f, mountPath: /app/arc.toml, subPath: arc.toml}|{name: f, emptyDir: {}}|
|||{name: ARC_STORAGE_BACKEND, valueFrom: {configMapKeyRef: {name: absent, key: a}}}
END

begin "variables override --config FILE, but not --config KEY=VALUE"
replicas=2
imports
printf '[cluster]\nreplication_enabled = false\nreplication_pull_workers = 2\n' >arc.toml
run run --verbose s.lua --config arc.toml
lacks out.txt ' 0 B replicated' replication_enabled=false
has out.txt replicated replication_pull_workers=2
run run --verbose s.lua --config replication_enabled=false
has out.txt ' 0 B replicated'
sed '/^    env = /d; s/name = "metrics-rollout"/name = "other"/' s.lua >other.lua
run sweep s.lua other.lua --seeds 1..2 --config arc.toml
expect 2 'only some of the scenarios override it' "$title"

# ---- Arc would not start ----

while IFS='|' read -r settings cause; do
    begin "$settings"
    base=$(variables ENABLED=true ROLE=writer SHARED_SECRET=hunter2 "$settings")
    imports
    grep -qE "c:warn\(.*$cause" s.lua || fail "$title: $(cat s.lua)"
done <<'END'
ARC_SERVER_TLS_ENABLED=1|would not start without a certificate
TLS_ENABLED=true|would not join a cluster without a private key
ARC_DATABASE_MEMORY_LIMIT=4Gi|would not start.*memory_limit
ARC_STORAGE_LOCAL_PATH=/usr/share/arc|would not start.*system directory
ROLE=Writer|would not start.*cluster.role
RAFT_HEARTBEAT_TIMEOUT=200|would not join.*raft_heartbeat_timeout
NODE_ID=one|same ARC_CLUSTER_NODE_ID
SHARED_SECRET=|would not start without a shared secret
END
run run s.lua
has out.txt 'would not start without a shared secret'

begin "invalid TOML, and a missing key"
object ConfigMap files 'data: {arc.toml: "[cluster]\nshared_secret = hunter2"}'
mounts='{name: files, mountPath: /app/arc.toml, subPath: arc.toml}' volumes='{name: files, configMap: {name: files}}'
env="$env {name: TZ, valueFrom: {configMapKeyRef: {name: files, key: zone}}}"
imports
has s.lua 'is not valid TOML: line 2' 'ConfigMap files has no key zone'

for text in '[log]\n[server]\n[log]' '[log]\nlevel = 1\nlevel = 2' '[server]\n\nport = 08000'; do
    begin "Arc cannot read $text"
    object ConfigMap files "data: {arc.toml: \"$text\"}"
    mounts='{name: files, mountPath: /app/arc.toml, subPath: arc.toml}' volumes='{name: files, configMap: {name: files}}'
    imports
    has s.lua 'is not valid TOML: line 3'
done

# ---- Refusals ----

for setting in ARC_STORAGE_BACKEND=minio ARC_STORAGE_BACKEND=azure SHARED_STORAGE_MODE=1; do
    begin "$setting"
    env=$(variables "$setting")
    refused 'peers copy no files'
done
begin "S3 in arc.toml"
object ConfigMap files 'data: {arc.toml: "storage = { backend = \"S3\" }"}'
mounts='{name: files, mountPath: /app/arc.toml, subPath: arc.toml}' volumes='{name: files, configMap: {name: files}}'
refused 'peers copy no files'
begin "S3 in a shell command"
container='args: ["export ARC_STORAGE_BACKEND=s3; exec ./arc"]'
refused 'peers copy no files'
begin "a partition that holds all pods back"
spec='updateStrategy: {rollingUpdate: {partition: 3}}'
refused 'would replace no pod'
begin "two clusters"
workload
name=logs env=$(variables CLUSTER_NAME=logs)
refused 'metrics and logs differ in ARC_CLUSTER_CLUSTER_NAME.*--select'

# ---- Seeds, bootstrap and roles ----

begin "seeds are unset, and a shell command sets raft_bootstrap"
# shellcheck disable=SC2016
container='args: ["[ $HOSTNAME != metrics-0 ] || export ARC_CLUSTER_RAFT_BOOTSTRAP=true; exec ./arc"]'
imports
has s.lua 'seeds = { "writer-1", "writer-2", "writer-3" }' 'bootstrap = { "writer-1" }'
has err.txt 'all writers are the seed addresses' 'does not run, sets ARC_CLUSTER_RAFT_BOOTSTRAP on metrics-0'

begin "seeds and raft_bootstrap are set"
# shellcheck disable=SC2016
env="$env {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}},
            $(variables 'SEEDS=metrics-1.peers:9100, metrics-20.peers:9100' RAFT_BOOTSTRAP=false 'ADVERTISE_ADDR=$(POD):9100')"
imports
has s.lua 'seeds = { "writer-2" }' 'advertise = "name"'
lacks s.lua 'bootstrap = {'

begin "Arc reads a TOML list as no seeds"
object ConfigMap files 'data: {arc.toml: "cluster.seeds = [\"metrics-0:9100\"]"}'
mounts='{name: files, mountPath: /app/arc.toml, subPath: arc.toml}' volumes='{name: files, configMap: {name: files}}'
imports
has s.lua 'seeds = {}' 'so has no seeds'

begin "a Service as the seed"
object Service peers 'spec: {selector: {app: metrics}}'
replicas=2 env="$env $(variables SEEDS=peers:9100 RAFT_BOOTSTRAP=true)"
imports
has s.lua 'seeds = { "writer-1", "writer-2" }' 'bootstrap = { "writer-1", "writer-2" }'
has s.lua 'c:warn("several pods set ARC_CLUSTER_RAFT_BOOTSTRAP'
[ "$(grep -c c:warn s.lua)" -eq 1 ] || fail "$title: further warnings: $(cat s.lua)"

begin "a name does not give Arc a role"
name=metrics-reader base=$(variables ENABLED=true SHARED_SECRET=hunter2)
imports
has s.lua 'writers = 3, readers = 0' "are simulated as writers"

# ---- Probes ----

while IFS='|' read -r handler path warning; do
    begin "the probe $handler"
    container="readinessProbe: {$handler}"
    imports
    has s.lua "readinessProbe = { path = \"$path\" }"
    if [ -n "$warning" ]; then has s.lua "$warning"; else lacks s.lua c:warn; fi
done <<'END'
httpGet: {path: "/ready?full=1", port: http}|/ready|
httpGet: {path: /health, port: 8000}|/health|
httpGet: {path: /metrics, port: 8000}|/health|
tcpSocket: {port: 9100}|/health|
exec: {command: [sh, -c, "curl -f http://localhost:8000/ready && true"]}|/ready|
exec: {command: [pgrep, arc]}|/health|
httpGet: {path: /readyz, port: 8000}|/ready|would always fail
grpc: {port: 8000}|/ready|would always fail
httpGet: {path: /ready, port: 9100}|/ready|does not use Arc's HTTP port
END

# ---- Several workloads ----

begin "all workloads of Arc roll out together"
name=ingest replicas=2
workload
name=cache image=example/cache:1
workload
for budget in one two; do
    object PodDisruptionBudget $budget 'spec: {maxUnavailable: 1, selector: {matchLabels: {app: query}}}'
done
name=query image=basekicklabs/arc:26.09.4 env="$env $(variables ROLE=reader REPLICATION_PULL_WORKERS=2)"
imports
has s.lua 'writers = 2, readers = 2' 'configs["query"] = { replication_pull_workers = "2" }' \
    'podDisruptionBudget = { { maxUnavailable = 1 }, { maxUnavailable = 1 } }'
has err.txt 'other applications (--select): cache'
lacks err.txt ports
sed 's/^    op:finish.*/print("first", c:controller("ingest"):events()[1].time, c:controller("query"):events()[1].time)/' \
    s.lua >times.lua
run run times.lua
grep -qE 'first[[:space:]]+([12][0-9][.0-9]*)[[:space:]]+\1$' err.txt || fail "$title: $(cat err.txt out.txt)"
run import-k8s in.yaml --verbose
has err.txt 'containers[server].ports'

begin "what is not simulated is flagged"
object DaemonSet edge 'spec: {template: {spec: {containers: [{image: arc}]}}}'
data=/srv mounts='{name: nas, mountPath: /app/data}' volumes='{name: nas, nfs: {server: nas, path: /}}'
imports
has s.lua 'c:warn("DaemonSet edge runs nodes' 'c:warn("metrics: the data volume is shared'

# flags TITLE WARNING SED: the workload gets the warning only after the edit.
flags()
{
    begin "$1"
    spec='serviceName: peers'
    env="$env $(variables SEEDS=metrics-0.peers.db.svc:9100,metrics-1.peers:9100)"
    imports
    lacks s.lua "$2"
    sed "$3" in.yaml >edited.yaml
    run import-k8s edited.yaml --out s.lua
    has s.lua "$2"
}
flags "a seed under another Service" 'wrong Service or port' 's/metrics-1.peers/metrics-1.pears/'
flags "a seed with another port" 'wrong Service or port' 's/svc:9100/svc:910/'
flags "a read-only volume" 'mounted read-only' 's/mountPath:/readOnly: true, &/'
flags "a directory for each pod" 'subPathExpr' 's/mountPath:/subPathExpr: x, &/'
flags "an init container" 'has initContainers[i]' \
    's/^      containers:/      initContainers: [{name: i, volumeMounts: [{name: store}]}]\n&/'
flags "a scratch volume" 'only for this amount of data' \
    '/volumeClaimTemplates/d; s/volumes: \[/&{name: store, emptyDir: {}}/'

# Each edit of a sound manifest gets a warning; `check` fails on it only if the input proves the mistake.
begin "references"
spec='serviceName: peers
  selector: {matchLabels: {app: metrics}}'
container='readinessProbe: {httpGet: {path: /ready, port: http}}'
# shellcheck disable=SC2016
env="$env {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}},
            $(variables 'ADVERTISE_ADDR=$(POD).peers:9100' 'RAFT_ADVERTISE_ADDR=$(POD).peers:9200')"
object Service peers 'spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: metrics}}'
object Service metrics 'spec: {selector: {app: metrics}}'
imports
has s.lua 'c:warn("metrics: a pod whose own DNS name does not resolve'
[ "$(grep -c c:warn s.lua)" -eq 1 ] || fail "$title: further warnings: $(cat s.lua)"
while IFS='|' read -r is_proven warning edit; do
    title=$edit
    sed "$edit" in.yaml >edited.yaml
    run check edited.yaml --data 64KiB --ingest 1/min --seeds 1 --only scale --no-fixes --json --out checked
    has out.txt "$warning"
    lacks out.txt hunter2
    expect_finding "$is_proven"
done <<'END'
yes|is not expanded|s/(POD)/{POD}/
yes|RAFT_ADVERTISE_ADDR has a variable|s/(POD).peers:92/(NAME).peers:92/
no|is not expanded|s/(POD)/{POD}/; s/^ *image:.*/&\n          command: [start.sh]/
yes|is the same for all pods|s/$(POD).peers/peers/
yes|is not the pod's DNS name|s/).peers:/).metrics:/
no|is not the pod's DNS name|s/).peers:/).example.com:/
no|is not headless|s/clusterIP: None, //
yes|no port named web|s/port: http/port: web/
no|no port named web|s/port: http/port: web/; s/readinessProbe/livenessProbe/
yes|would always fail|s/port: http/port: 8080/
no|may fail|s/port: http/port: 8080/; s/^      containers:/&\n        - {name: proxy}/
yes|serves only HTTP,|s/port: http/&, scheme: HTTPS/
yes|serves only HTTPS|s/env: \[/&{name: ARC_SERVER_TLS_ENABLED, value: "true"}, /
yes|refuses the StatefulSet|s/{labels: {app: metrics/&2/
yes|Service metrics does not select|/name: metrics}, spec/s/app: metrics/app: metrix/
yes|Service metrics does not select|/name: metrics}, spec/s/app: metrics/&, role: leader/
yes|names no volume|s/name: store, mountPath/name: stor, mountPath/
yes|storage.local_path (/srv/files)|s,env: \[,&{name: ARC_STORAGE_LOCAL_PATH\, value: /srv/files}\, ,
no|holds none of the files|s,/app/data,/wal,; s,env: \[,&{name: ARC_WAL_DIRECTORY\, value: /wal}\, ,
no|Without a license|s/ARC_LICENSE_KEY/OTHER/
yes|ADVERTISE_ADDR names a namespace in which|s/name: metrics}$/name: metrics, namespace: db}/; s/.peers:/.peers.test.svc:/
no|ADVERTISE_ADDR names a namespace in which|s/name: metrics}$/name: metrics, namespace: db}/; s/.peers:/.peers.example.com:/
yes|ADVERTISE_ADDR lacks the namespace|s/.peers:/.peers.svc.cluster.local:/
no|the namespace that their addresses name|s/.peers:/.peers.db.svc:/
yes|SEEDS names a namespace in which|s/name: metrics}$/name: metrics, namespace: db}/; s/env: \[/&{name: ARC_CLUSTER_SEEDS, value: "metrics-0.peers.test:9100"}, /
yes|SEEDS names a namespace in which|s/name: metrics}$/name: metrics, namespace: db}/; s/env: \[/&{name: ARC_CLUSTER_SEEDS, value: "peers.test.svc:9100"}, /
yes|ARC_CLUSTER_ADVERTISE_ADDR does not use the node|s/peers:9100/peers:8000/
yes|RAFT_ADVERTISE_ADDR does not use the node|s/peers:9200/peers:9100/
no|does not use the node|s/peers:9100/peers:8000/; s/^      containers:/&\n        - {name: proxy}/
no|PodDisruptionBudget metrics selects none|1i {kind: PodDisruptionBudget, metadata: {name: metrics}, spec: {minAvailable: 2, selector: {matchLabels: {app: m}}}}
yes|lacks .svc after the namespace|s/.peers:/.peers.db.cluster.local:/
yes|COORDINATOR_ADDR is on loopback|s/env: \[/&{name: ARC_CLUSTER_COORDINATOR_ADDR, value: "127.0.0.1:9100"}, /
yes|RAFT_BIND_ADDR is on loopback|s/env: \[/&{name: ARC_CLUSTER_RAFT_BIND_ADDR, value: "[::1]:9200"}, /
yes|SERVER_HOST is on loopback|s/env: \[/&{name: ARC_SERVER_HOST, value: localhost}, /
no|SERVER_HOST is on loopback|s/env: \[/&{name: ARC_SERVER_HOST, value: localhost}, /; s/^      containers:/&\n        - {name: proxy}/
yes|variable X is not a string|s/env: \[/&{name: X, value: 1}, /
yes|ConfigMap c is not a string|s/^ *image:.*/&\n          envFrom: [{configMapRef: {name: c}}]/; 1i {kind: ConfigMap, metadata: {name: c}, data: {X: true}}
yes|Secret c is not valid base64|s/^ *image:.*/&\n          envFrom: [{secretRef: {name: c}}]/; 1i {kind: Secret, metadata: {name: c}, data: {X: hunter2-}}
yes|has no field spec.template.spec.containers[server].readynessProbe|s/readinessProbe/readynessProbe/
yes|has no field spec.template.spec.readinessProbe|s/^    *readinessProbe/      readinessProbe/
no|ordinals.start|s/^  replicas: 3/&\n  ordinals: {start: 10}/
no|ReadOnlyMany|s/{name: store}}/{name: store}, spec: {accessModes: [ReadOnlyMany]}}/
no|Service metrics-query selects none|s/{name: metrics}$/{name: metrics-writer}/; 1i {kind: Service, metadata: {name: metrics-query}, spec: {selector: {app: other}}}
yes|Service metrics targets port 8080|/name: metrics}, spec/s/selector/ports: [{port: 80, targetPort: 8080}], &/
yes|but not peers, which is the serviceName|/{name: peers}/d
no|Service peers is not in the input|/kind: Service,/d
no|no volume holds the file of ARC_CLUSTER_TLS_KEY_FILE|s,env: \[,&{name: ARC_CLUSTER_TLS_ENABLED\, value: "true"}\, {name: ARC_CLUSTER_TLS_CERT_FILE\, value: /app/data/c}\, {name: ARC_CLUSTER_TLS_KEY_FILE\, value: /tls/k}\, ,
yes|without a comma|s/env: \[/&{name: ARC_CLUSTER_SEEDS, value: "metrics-0.peers:9100 metrics-1.peers:9100"}, /
no|Secret c is in another namespace|s/name: metrics}$/name: metrics, namespace: db}/; s/env: \[/&{name: X, valueFrom: {secretKeyRef: {name: c, key: k}}}, /; 1i {kind: Secret, metadata: {name: c, namespace: other}}
no|cannot form a new cluster|/args:/d; s/env: \[/&{name: ARC_CLUSTER_RAFT_BOOTSTRAP, value: "false"}, /
no|is not cluster.local|s/.peers:/.peers.default.svc.cluster.locl:/
no|Raft address is an IP address|s/$(POD).peers:92/$(IP):92/; s/env: \[/&{name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, /
yes|because of Service arc-server|1i {kind: Service, metadata: {name: arc-server}, spec: {selector: {app: metrics}}}
no|cannot form a new cluster|/args:/d
no|names a namespace, and the pods do not|s/env: \[/&{name: X, valueFrom: {secretKeyRef: {name: c, key: k}}}, /; 1i {kind: Secret, metadata: {name: c, namespace: other}, stringData: {k: v}}
no|shell without exec|s/^ *args:.*/          command: [sh, -c, ".\/arc | tee log"]/
yes|each forms a cluster of its own|/args:/d; s/env: \[/&{name: ARC_CLUSTER_RAFT_BOOTSTRAP, value: "true"}, /
no|with OnDelete|s/^  replicas: 3/&\n  updateStrategy: {type: OnDelete}/
no|replicas is 0|1i {kind: StatefulSet, metadata: {name: spare}, spec: {replicas: 0, template: {spec: {containers: [{image: "arc:26.09.4", env: [{name: ARC_CLUSTER_ROLE, value: compactor}]}]}}}}
END

# A script that all workloads share may set raft_bootstrap on one writer only.
while IFS='|' read -r is_proven script edit; do
    title=$script
    {
        cat in.yaml
        echo ---
        sed -n '/^kind: StatefulSet/,$p' in.yaml |
            sed "/args:/d; $edit; s/metrics/reader/; s/\"writer\"/reader/; s/^ *image:.*/&\\n          command: [sh, -c, '$script; exec arc']/"
    } >edited.yaml
    run import-k8s edited.yaml --out s.lua
    expect 0 '' "$title"
    if [ "$is_proven" = yes ]; then has s.lua 'does not vote'; else lacks s.lua 'does not vote'; fi
done <<'END'
yes|export ARC_CLUSTER_RAFT_BOOTSTRAP=true
yes|if test $HOSTNAME = metrics-0; then export ARC_CLUSTER_RAFT_BOOTSTRAP=true; fi|s/env: \[/&{name: ARC_CLUSTER_RAFT_BOOTSTRAP, value: "true"}, /
no|if test $HOSTNAME = metrics-0; then export ARC_CLUSTER_RAFT_BOOTSTRAP=true; fi
no|test $HOSTNAME = metrics-0 \&\& export ARC_CLUSTER_RAFT_BOOTSTRAP=true
no|case $HOSTNAME in metrics-0) export ARC_CLUSTER_RAFT_BOOTSTRAP=true;; esac
END

title="a wrong selector is simulated as if it were fixed"
sed '/{name: peers}/s/app: metrics}/app: other}, publishNotReadyAddresses: true/' in.yaml >edited.yaml
run import-k8s edited.yaml --out s.lua
has s.lua 'Service peers does not select' 'publishNotReadyAddresses = true'

title="correct addresses and ports"
sed 's/name: metrics}$/name: metrics, namespace: db}/; s/.peers:/.peers.db.svc.cluster.local.:/g
    /name: metrics}, spec/s/selector/ports: [{port: 80, targetPort: http}], &/' in.yaml >edited.yaml
run import-k8s edited.yaml --out s.lua
lacks s.lua c:warn

# Each row has the specs of two NetworkPolicies. Their rules add up.
while IFS='|' read -r is_proven text first second; do
    title="NetworkPolicy $first $second"
    {
        cat in.yaml
        printf -- '---\n{kind: NetworkPolicy, metadata: {name: %s}, spec: {%s}}\n' a "$first" b "${second:-$first}"
    } >edited.yaml
    run check edited.yaml --data 64KiB --ingest 1/min --seeds 1 --only scale --no-fixes --json --out checked
    has out.txt "$text"
    lacks out.txt NetworkPolicy/a
    expect_finding "$is_proven"
done <<'END'
yes|blocks ingress on the peer port|podSelector: {}
yes|blocks ingress on the peer port|ingress: [{ports: [{port: http}, {port: 9100, protocol: UDP}]}]
yes|blocks ingress on the Raft port|ingress: [{ports: [{port: 9100}]}]
yes|blocks egress on the peer port|ingress: [{}], egress: [{ports: [{port: 53}]}]
yes|blocks egress on the peer port|policyTypes: [Egress]
no|"verdict"|podSelector: {}|ingress: [{ports: [{port: 8000, endPort: 9200}]}]
no|"verdict"|ingress: [{ports: [{protocol: TCP}]}], egress: []
yes|blocks egress on the peer port|policyTypes: [Egress], egress: [{ports: [{port: undeclared}]}]
no|"verdict"|podSelector: {matchLabels: {app: other}}
END

begin "a writer that the importer adds takes the load"
base=$(variables ENABLED=true ROLE=reader SHARED_SECRET=hunter2)
imports
run run s.lua --verbose --set files=1 --set every=1s
grep -qE 'cluster .* [0-9]{2,} registered files' out.txt || fail "$title: $(cat out.txt)"

title="a standalone pod needs no consensus"
cat >alone.yaml <<'END'
kind: Deployment
metadata: {name: solo}
spec:
  strategy: {type: Recreate}
  template:
    spec:
      volumes: [{name: store, persistentVolumeClaim: {claimName: solo}}]
      containers: [{name: server, image: "arc:26.06.3", volumeMounts: [{name: store, mountPath: /app/data}]}]
END
run import-k8s alone.yaml --out s.lua
run run s.lua
expect 0 '' "$title"
lacks out.txt 'no leader'

title="settings of the command line"
echo 'return { name = "e", closing = "short", run = function() end }' >empty.lua
run run empty.lua --config replication_enabled=false
has out.txt 'Replication is off'
printf '[storage]\nbackend = "s3"\n' >s3.toml
run run empty.lua --config s3.toml --set release=arc
expect 2 's3.toml:2: .*nodes do not copy files' "$title"
run run empty.lua --config s3.toml
expect 0 '' "$title: current has no such key"

# ---- Versions in scenarios ----

title="versions in scenarios"
echo 'return { name = "v", closing = "short", cluster = { release = "26.05.1" }, run = function() end }' >v.lua
run run v.lua --json
has out.txt 'Arc 26.05.1 has no model'
run run v.lua --set release=v26.09.3
has out.txt arc-26.09
lacks out.txt warning
run sweep v.lua --seeds 1..2 --set release=99.01.1
has out.txt 'Arc 99.01.1 may differ'
run run v.lua --set release=26.04.1
expect 2 'no peer replication' "$title"

finish
