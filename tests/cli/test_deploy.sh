#!/bin/sh
# Checks that the files in docs/deploy/ are valid and form a cluster: real nodes run the exact command of the
# StatefulSet, on loopback.
# usage: test_deploy.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
deploy=$sources/docs/deploy

# ---- The systemd unit ----
if command -v systemd-analyze >/dev/null 2>&1; then
    sed "s#/usr/bin/replisim#$program#" "$deploy/replisim.service" >replisim.service
    systemd-analyze verify --man=no ./replisim.service >out.txt 2>&1 || fail "replisim.service: $(cat out.txt)"
fi

# ---- The StatefulSet ----
if ! python3 -c 'import yaml' 2>/dev/null; then
    fail "no yaml for python3 (Debian: python3-yaml)"
    finish
fi
check=$sources/tests/cli/pod_security.py
python3 "$check" "$deploy/statefulset.yaml" "$sources"/docs/ci/*.yaml >out.txt || fail "Pod Security: $(cat out.txt)"
while read -r field change; do
    sed "$change" "$deploy/statefulset.yaml" >changed.yaml
    python3 "$check" changed.yaml | grep -q ": $field\$" || fail "Pod Security: $change is not noticed"
done <<'END'
allowPrivilegeEscalation /allowPrivilegeEscalation/d
capabilities s/\[ALL\]/[NET_RAW]/
seccompProfile s/RuntimeDefault/Unconfined/
runAsNonRoot s/runAsUser: 10001/runAsUser: 0/
privileged s/allowPrivilegeEscalation: false/privileged: true/
hostPort s/containerPort: 9100/hostPort: 9100/
hostPath s/^      containers:/      volumes: [{name: h, hostPath: {path: x}}]\n&/
fsGroup /fsGroup/d
END
user=$(sed -n 's/^USER \(.*\):.*/\1/p' "$sources/docs/ci/Dockerfile")
grep -q "runAsUser: $user " "$deploy/statefulset.yaml" || fail "the pod does not run as the user of the image"

python3 - "$deploy/statefulset.yaml" >command.sh <<'END' || fail "statefulset.yaml cannot be read"
import sys, yaml
found = {part["kind"]: part for part in yaml.safe_load_all(open(sys.argv[1]))}
pod = found["StatefulSet"]["spec"]["template"]["spec"]
assert pod["terminationGracePeriodSeconds"] > 25 + 9, "a stop may take longer"
print(pod["containers"][0]["command"][2])
END
mkdir bin
ln -s "$program" bin/replisim
PATH=$PWD/bin:$PATH

# run_pod NUMBER FORMER: starts a pod as Kubernetes would, with loopback addresses in place of names and ports.
run_pod()
{
    read -r peers consensus control <"where-$1"
    sed "s#/data#replisim-$1#; s#\$POD_NAME.replisim:9100#$peers#; s#\$POD_NAME.replisim:9200#$consensus#" \
        command.sh >"command-$1.sh"
    launch "replisim-$1" env "POD_NAME=replisim-$1" "FORMS_CLUSTER=$2" "ARC_CLUSTER_SEEDS=$seeds" \
        "ARC_CLUSTER_COORDINATOR_ADDR=$peers" "ARC_CLUSTER_RAFT_BIND_ADDR=$consensus" \
        "ARC_CLUSTER_CONTROL_ADDR=$control" sh "command-$1.sh"
}
are_ready()
{
    for number in 0 1 2; do
        "$program" status --node "$(cut -d ' ' -f 3 "where-$number")" || return 1
    done
}

# The operating system assigns the ports.
seeds=
for number in 0 1 2; do
    start "port-$number"
    echo "$peers $consensus $control" >"where-$number"
    seeds="$seeds,$peers"
done
seeds=${seeds#,}
for pid in $pids; do
    kill -KILL "$pid"
    stop "$pid"
done
for number in 2 1 0; do
    run_pod "$number" replisim-0
done
until_true 40 are_ready || fail "no cluster is formed: $(cat replisim-?.log)"
writer=$(cut -d ' ' -f 3 where-0)
run flush --node "$writer" "$sources"/tests/data/parquet/*.parquet
expect 0 '' 'flush to replisim-0'
is_copied()
{
    hashes replisim-0 >expected.txt
    hashes replisim-1 | cmp -s expected.txt -
}
until_true 20 is_copied || fail "the files are not copied: $(cat replisim-1.log)"

expect_voters 3 "$writer"

# The first pod loses its volume. It must rejoin, and not bootstrap a new cluster.
kill -KILL "$pid"
stop "$pid"
rm -r replisim-0
run_pod 0 ''
until_true 40 are_ready || fail "replisim-0 does not come back: $(cat replisim-0.log)"
[ "$(wc -l <expected.txt)" -eq "$(wc -l <out.txt)" ] || fail "the writer had other files than were flushed"
hashes replisim-0 | cmp -s expected.txt - || fail "replisim-0 came back without its files"
finish
command -v systemd-analyze >/dev/null || { echo "SKIPPED: no systemd-analyze to verify the unit"; exit 77; }
