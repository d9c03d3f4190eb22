#!/bin/sh
# replisim check reports what the API server, admission or the kubelet refuse, at the line of the mistake.
# kubernetes.real compares many more cases with a real API server, but has no kubelet.
# usage: test_check_admission.sh PROGRAM SOURCES BUILD
# shellcheck disable=SC2016 # $a is a command of sed.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

check()
{
    sed "$1" "$sources/tests/kubernetes/real/many_fields.yaml" >in.yaml
    shift
    run check in.yaml -n db --only pod-crash --seeds 1 --data 64KiB --no-fixes --json --out out "$@"
}

# findings SCRIPT TEXT...: after the script of sed, the findings of "start" point at the first lines with these texts.
findings()
{
    title=$1
    shift
    check "$title"
    [ "$code" -le 1 ] || fail "$title: exit code $code: $(cat err.txt)"
    wanted=$(for text in "$@"; do grep -Fn -m 1 -- "$text" in.yaml | cut -d: -f1; done | sort -nu | xargs)
    found=$(python3 -c 'import json, sys
print(*sorted({each["cause"]["line"] for each in json.load(sys.stdin)["findings"]
               if each["operation"] == "start" and each["advice"]["text"]}))' <out.txt)
    [ "$found" = "$wanted" ] || fail "$title: findings at lines '$found', not '$wanted'"
}

# ---- The API server ----

findings ''
findings 's|policy/v1|&beta1|; s/name: queries/name: 1queries/; s/endPort: 9200/endPort: 92000/
    s/maxReplicas: 4/maxReplicas: 1/
    s/maxSkew: 1/maxSkew: 0/; s/name: peers, containerPort/name: http , containerPort/; s/sleep: {seconds: 5/&0/
    s/ReadWriteOncePod/&, ReadWriteOnce/; s/restartPolicy: Always/restartPolicy: Never/; s/weight: 50/weight: 101/
    s/operator: Equal/operator: Exists/; s/name: exporter/name: Exporter/; s/memory: 2Gi/memory: 4.1Gi/' \
    v1beta1 1queries endPort maxReplicas maxSkew 'http , ' 'seconds: 50' ReadWriteOnce Never weight dedicated \
    Exporter 4.1Gi
has out.txt 'containers[node].resources.requests.memory is above the limit' 'Write policy/v1.'
# The simulation would reject these values too, so it must get valid ones.
findings 's/progressDeadlineSeconds: 900/progressDeadlineSeconds: 10/' progressDeadline
findings '/progressDeadlineSeconds/d; s/minReadySeconds: 10/minReadySeconds: 600/' 'minReadySeconds: 600'
# Kubernetes accepts these: equal quantities, a custom resource, and an item of a list from the API server.
findings 's/memory: 2Gi/memory: 4096Mi/; s/cpu: 50m/cpu: .5e0/; s/maxReplicas: 4/maxReplicas: 2/
    $a ---\n{apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: web}, spec: {}}
    $a ---\n{kind: ConfigMap, metadata: {name: listed, uid: a}}'

title='a line break in a namespace'
check 's/^metadata: {name: reader/&, namespace: "a\\ntouch marker"/'
expect 2 '^in.yaml:[0-9]+: .*metadata.namespace has a line break' "$title"

# ---- The kubelet ----

findings 's/runAsUser: 1000/runAsUser: 0/; s/busybox:1.37/busybox:1.37+b/; s/{key: motd/{key: other/
    s/volumeMode: Filesystem/volumeMode: Block/; s/fsGroup: 1000/sysctls: [{name: vm.max_map_count, value: "1"}]/
    s/{requests: {cpu: 50m}}/{limits: {memory: 512m}}/' runAsUser busybox 'key: other' volumeMode sysctls 512m
findings "s/{key: motd/{key: other/; s/defaultMode: 292/optional: true/
    s/fsGroup: 1000/sysctls: [{name: net.a, value: a}]/
    s|busybox:1.37|Mirror.example:5000/a__b/busy--box:v1_2@sha256:$(printf '%064d' 0)|"
title="Arc's image has no numeric user"
sed 's|registry.example.com/arc|ghcr.io/basekick-labs/arc|
    s/^      containers:/      securityContext: {runAsNonRoot: true}\n&/' \
    "$sources/tests/data/check/arc-reader-empty-dir.yaml" >arc.yaml
run check arc.yaml --only pod-crash --seeds 1 --data 64KiB --no-fixes --json --out out
has out.txt 'start/cannot_start/arc-writer/unstartable-securitycontext-runasnonroot'

# ---- The policies of the namespace ----

findings 's/enforce: baseline/enforce: restricted/; 0,/name: node/s//name: main/' \
    'name: wait' 'name: node' 'name: exporter'
findings 's/capabilities: {drop/capabilities: {add: [SYS_ADMIN], drop/; s/cpu: 50m/cpu: 501m/
    s/{storage: 1Ti/{storage: 1Gi/' SYS_ADMIN 501m 'storage: 30Gi'
findings 's/pods: 7/pods: 4/' 'replicas: 2'
findings 's/pods: 7/pods: 5/; s/requests.cpu: 8/requests.cpu: 3400m/'
# A policy in another namespace does not apply.
findings 's/pods: 7/pods: 4/; s/{name: quota/&, namespace: other/'
finish
