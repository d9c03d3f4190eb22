#!/bin/sh
# replisim import-k8s reads its input as kubectl does, and replays incidents as the release that ran.
# usage: test_import_formats.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# calls NAME EXPECTED: the scenario in out.txt stops and starts pods at these minutes and seconds.
calls()
{
    seen=$(sed -n 's/^ *c:at(.*pod("\([^"]*\)"):\([a-z]*\).* -- ..:\(..:..\).*/\3 \2 \1/p' out.txt | paste -sd ,)
    [ "$seen" = "$2" ] || fail "$1: the calls are '$seen', not '$2': $(cat err.txt)"
}

# ---- YAML and JSON ----

# The expected values are those that kubectl 1.32 printed for the same forms.
set_with()
{
    printf 'kind: StatefulSet\nmetadata: {name: store, labels: &base {minReadySeconds: 4}}\n'
    printf 'spec:\n  template: {spec: {containers: [{name: store}]}}\n%b\n' "$1"
}
while IFS='|' read -r given expected; do
    set_with "$given" >set.yaml
    run import-k8s set.yaml
    has out.txt "$expected"
done <<'END'
  replicas: 4.0|replicas = 4
  replicas: 0.4e1|replicas = 4
  replicas: 011|replicas = 9
  replicas: 09|replicas = 9
  replicas: 0o11|replicas = 9
  replicas: 0b101|replicas = 5
  replicas: 1_2|replicas = 12
  replicas: !!int "4"|replicas = 4
  replicas: 2\n  replicas: 5|replicas = 5
  &key replicas: 2\n  *key : 6|replicas = 6
  minReadySeconds: 9\n  <<: *base|minReadySeconds = 4
  <<: *base\n  minReadySeconds: 9|minReadySeconds = 9
  <<: [*base, {minReadySeconds: 8}]|minReadySeconds = 4
  <<: *base\n  <<: {minReadySeconds: 8}|minReadySeconds = 8
END
for given in 4.5 '"4"' 1:30 _4; do
    set_with "  replicas: $given" >set.yaml
    run import-k8s set.yaml
    expect 2 '^set.yaml:5: .*spec.replicas' "replicas: $given"
done
service()
{
    printf 'kind: StatefulSet\nmetadata: {name: store}\nspec:\n  serviceName: peers\n'
    printf '  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: store}]}}\n---\n'
    printf 'kind: Service\nmetadata: {name: peers}\nspec: {clusterIP: None, selector: {a: b}, publishNotReadyAddresses: %s}\n' "$1"
}
for given in Y on Yes; do
    service $given >service.yaml
    run import-k8s service.yaml
    has out.txt 'publishNotReadyAddresses = true'
done
service yEs >service.yaml
run import-k8s service.yaml
expect 2 publishNotReadyAddresses "yEs is a string"

item='{"metadata": {"name": "store", "generation": 123456789012345678901234}, "spec": {"replicas": 4.0,
    "template": {"spec": {"containers": [{"name": "store"}]}}}}'
for list in "{\"kind\": \"StatefulSetList\", \"items\": [$item]}" "{\"items\": [$item], \"kind\": \"StatefulSetList\"}" \
    "{items: [$item], kind: StatefulSetList}" \
    "{\"kind\": \"List\", \"items\": [{\"kind\": \"StatefulSetList\", \"items\": [$item]}]}"; do
    echo "$list" >list.txt
    run import-k8s list.txt
    has out.txt 'c:statefulset' 'replicas = 4'
done

# ---- Directories, and output that is meant for people ----

mkdir -p manifests/old.yaml chart overlay empty
set_with '  replicas: 2' >manifests/a.yml
set_with '  replicas: 6' >manifests/b.yaml
echo 'Not a manifest: {' >manifests/notes.txt
echo '# kind: Deployment' >manifests/disabled.yaml
touch manifests/empty.json chart/Chart.yaml overlay/kustomization.yaml
run import-k8s manifests/
has out.txt 'replicas = 6'
run import-k8s chart
expect 2 '^chart: is a Helm chart.*helm template' "a chart"
run import-k8s overlay
expect 2 '^overlay: .*kubectl kustomize' "a kustomization"
run import-k8s empty
expect 2 '^empty: has no file that ends in' "an empty directory"

printf 'Name:         store-1\nNamespace:    db\nStatus:       Running\n' >described.txt
printf 'NAME      READY   STATUS\nstore-1   1/1     Running\n' >pods.txt
for option in '' --events; do
    run import-k8s $option described.txt
    expect 2 '^described.txt: .*kubectl describe.*kubectl get events -o json' "kubectl describe, $option"
    run import-k8s $option pods.txt
    expect 2 '^pods.txt: this is a table of .kubectl get' "kubectl get pods, $option"
done

# ---- Events in logs and dumps ----

# event POD UID REASON MM:SS [MESSAGE]
event()
{
    printf '{"involvedObject": {"kind": "Pod", "name": "%s", "uid": "%s"}, "reason": "%s", "message": "%s", ' \
        "$1" "$2" "$3" "${5-}"
    printf '"eventTime": "2026-06-01T08:%sZ"}\n' "$4"
}
restart()
{
    event store-1 old Killing 10:00 && event store-1 new Scheduled 10:40 && event store-1 new Started 10:45
}
# pod CONTAINER_FIELDS
pod()
{
    printf '{"kind": "Pod", "metadata": {"name": "store-1", "uid": "new"}, "spec": {"terminationGracePeriodSeconds": 20,
        "containers": [{"name": "store", %s}]}}\n' "$1"
}
replaced='10:00 stop store-1,10:45 replace store-1'
{
    echo '2026/06/01 08:00:00 listening'
    echo '{"level": "info", "message": "watching"}'
    event store-1 old Killing 10:00 | sed 's/.*/I0601 08:10:00.1 1 sink.go:42] {"verb": "ADDED", "event": &}/'
    echo '[warn] retrying {in: 5s}'
    event store-1 new Scheduled 10:40 | sed 's|^|[pod/exporter/main] |'
    event store-1 new Started 10:45
} >exporter.log
run import-k8s --events exporter.log
calls "a log" "$replaced"
has err.txt '3 lines or objects that are not events, the first in line 1'
event store-1 new Killing 11:00 | cut -c 1-90 >>exporter.log
run import-k8s --events exporter.log
expect 2 '^exporter.log:[78]: ' "a log with a damaged event"

{
    echo '{"kind": "NodeList", "items": [{"metadata": {"name": "n"}}]}'
    echo "{\"kind\": \"EventList\", \"items\": [$(restart | paste -sd ,)]}"
    echo "{\"kind\": \"PodList\", \"items\": [$(pod '"image": "replisim"')]}"
    printf '==== START logs for container store of pod db/store-1 ====\n{"cut": \n"off'
    printf '==== END logs for container store of pod db/store-1 ====\n'
} >dump.txt
run import-k8s --events dump.txt
calls "a dump" "$replaced"
has out.txt 'grace = "20s"'
run import-k8s dump.txt
expect 2 '^dump.txt: .*cluster-info dump.*--events' "a dump as manifests"

# ---- Tables ----

now=2026-06-01T08:15:00Z
cat >plain.txt <<'END'
LAST SEEN   TYPE      REASON      OBJECT        MESSAGE
5m          Normal    Killing     pod/store-1   Stopping container store
4m20s       Normal    Scheduled   pod/store-1   Successfully assigned db/store-1 to n2
4m15s       Normal    Started     pod/store-1   Started container store
END
sed '1s/^/NAMESPACE   /;2,$s/^/db          /' plain.txt >all.txt
sed 1d plain.txt | tr -s ' ' >bare.txt
sed 's|pod/|Pod/|;s/$/\r/' plain.txt >events.txt
for table in plain all bare events; do
    run import-k8s --events $table.txt --now $now
    calls "the table $table" "$replaced"
    has out.txt 'c:warn("The events come from a table' 'Killing, estimated'
done
run import-k8s plain.txt
expect 2 'table of events; read it with --events' "a table as manifests"
run import-k8s --events plain.txt --since $now
expect 2 'need --now' "--since without --now"
sed '2,$s/^[0-9ms]*/0s/' plain.txt >watched.txt
run import-k8s --events watched.txt
expect 2 '^watched.txt:4: .*--watch' "a watched table"

# Ages of 10 minutes and more are rounded to minutes, and the order of the rows decides.
sed '2,$s/^[0-9ms]*/14m/' plain.txt >coarse.txt
run import-k8s --events coarse.txt --now $now
calls "equal ages" '00:15 stop store-1,00:45 replace store-1'
has err.txt 'minute or the hour'
{ cat plain.txt && printf '60s (x3 over 80s)   Warning   Unhealthy   Pod/store-1   Readiness probe failed: two\nlines\n'; } >folded.txt
run import-k8s --events folded.txt --now $now
has out.txt '08:13:40 Unhealthy' '08:13:50 Unhealthy' '08:14:00 Unhealthy'

# The names in a wide table end with the exact time: these are 08:10:00 and 08:10:45, and a sidecar's 08:10:50.
stamp()
{
    printf '%x' $(((1780301400 + $1) * 1000000000))
}
cat >wide.txt <<END
LAST SEEN   TYPE     REASON    OBJECT        SUBOBJECT                SOURCE        MESSAGE      FIRST SEEN   COUNT   NAME
31m         Normal   Killing   pod/store-1   spec.containers{store}   kubelet, n1   Stopping     31m          1       store-1.$(stamp 0)
30m         Normal   Started   pod/store-1   spec.containers{store}   kubelet, n2   Started      30m          1       store-1.$(stamp 45)
30m         Normal   Started   pod/store-1   spec.containers{proxy}   kubelet, n2   Started      30m          1       store-1.$(stamp 50)
END
run import-k8s --events wide.txt
calls "a wide table" "$replaced"
has out.txt 'Time 0 is 2026-06-01T08:09:30Z'

# ---- Pods ----

{ restart && event store-1 '' TaintManagerEviction 09:55 && event store-1 '' Unhealthy 10:50; } >mixed.json
run import-k8s --events mixed.json --out mixed.lua
cp mixed.lua out.txt
calls "events without a uid" "$replaced"
has out.txt 'compare("store-1", "not ready")'

long=metrics-of-the-whole-company-in-one-place-arc-reader
{ event $long-7c9d8b2k7x a Killing 10:00 && event $long-58f4dq9z2m b Killing 10:05; } >long.json
run import-k8s --events long.json --select $long
calls "names that were cut" "10:00 stop $long-7c9d8b2k7x,10:05 stop $long-58f4dq9z2m"

restart >restart.json
while IFS='|' read -r seconds expected grace; do
    pod "\"lifecycle\": {\"preStop\": {\"exec\": {\"command\": [\"sleep\", \"$seconds\"]}}}" >hook.json
    run import-k8s --events restart.json --pods hook.json
    calls "preStop of $seconds s" "$expected stop store-1,10:45 replace store-1"
    has out.txt "stop{ grace = \"$grace\" }"
done <<'END'
15|10:15|5s
99|10:20|2s
END
{ restart && event store-1 old FailedPreStopHook 10:01; } >failed.json
run import-k8s --events failed.json --pods hook.json
calls "a hook that fails" '10:01 stop store-1,10:45 replace store-1'
sed 's/10:4/10:1/' restart.json >early.json
run import-k8s --events early.json --pods hook.json
calls "a successor that starts within the hook" '10:15 replace store-1'
has out.txt 'no SIGTERM'

event store-1 a Unhealthy 10:00 >idle.json
run import-k8s --events idle.json --out idle.lua
expect 2 '^idle.json: .*nothing to replay' "events without a step"
[ ! -e idle.lua ] || fail "a scenario without steps was written"

# ---- Releases and probes ----

pulled()
{
    restart && event store-1 new Pulled 10:42 "Container image \\\"example.com/$1\\\" already present on machine"
}
run import-k8s --events restart.json
has out.txt 'release = "current"' 'c:warn("The input names no image'
run import-k8s --events restart.json --release 26.09.2
has out.txt 'release = "arc-26.09"'
pulled arc:26.06.1 >pulled.json
run import-k8s --events pulled.json
has out.txt 'release = "arc"' 'Replication is assumed to be on'
! grep -q 'replication_enabled = false' out.txt || fail "an unknown configuration is taken for the defaults"
pulled arc:26.03.1 >pulled.json
run import-k8s --events pulled.json
expect 2 '^pulled.json:4: .*26.03.1' "an Arc without peer replication"

arc='"image": "arc:26.09.3", "envFrom": [{"configMapRef": {"name": "settings"}}]'
settings()
{
    printf '{"kind": "ConfigMap", "metadata": {"name": "settings"}, "data": {"ARC_CLUSTER_ENABLED": "true",
        "ARC_CLUSTER_REPLICATION_ENABLED": "true", "ARC_CLUSTER_ROLE": "reader", %s}}\n' "$1"
}
{ pod "$arc" && settings '"ARC_STORAGE_BACKEND": "s3"'; } >pods.json
run import-k8s --events restart.json --pods pods.json
expect 2 '^pods.json:1: ' "shared storage"

# The new pod has an empty volume and a slow disk. Kubernetes saw it fail its probe for 3 s.
{ restart && for second in 46 47 48; do event store-1 new Unhealthy 10:$second; done; } >slow.json
replay_with()
{
    { pod "$1, \"readinessProbe\": {\"httpGet\": {\"path\": \"$2\"}}" && settings '"ARC_CLUSTER_REPLICATION_PULL_WORKERS": "010"'; } >pods.json
    run import-k8s --events slow.json --pods pods.json --out slow.lua
    run run slow.lua --set after=5s --set storage.write=256KiB/s
}
replay_with '"image": "replisim"' /readyz
has err.txt '3 of 3 probes agree'
! grep -q 'did not reproduce' out.txt || fail "a replay that agrees is doubted: $(cat out.txt)"
replay_with "$arc" /ready
has err.txt '0 of 3 probes agree'
has slow.lua 'replication_pull_workers = "8"'
sed -n 2p out.txt | grep -q 'did not reproduce the incident' || fail "the first sentence: $(cat out.txt)"

finish
