#!/bin/sh
# Runs the commands that replisim check prints, with real kubectl and Helm, on a control plane on 127.0.0.1.
# usage: test_check_apply.sh PROGRAM SOURCES BUILD
# shellcheck disable=SC2016 # The manifests have $ signs.
set -eu
if [ "${4:-}" != started ]; then
    for tool in helm kubectl; do
        command -v "$tool" >/dev/null || { echo "SKIPPED: no $tool"; exit 77; }
    done
    # The garbage collector completes a deletion with --cascade=orphan.
    PYTHONPATH=$2/tests/kubernetes/real${PYTHONPATH:+:$PYTHONPATH} exec python3 -B - sh "$0" "$1" "$2" "$3" started <<'END'
import os, pathlib, subprocess, sys, tempfile
import control_plane
programs = control_plane.find_programs()
if not programs:
    print("SKIPPED: no kube-apiserver")
    sys.exit(77)
control_plane.CONTROLLERS.append("garbage-collector")
with tempfile.TemporaryDirectory() as folder, control_plane.ControlPlane(programs, pathlib.Path(folder)):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("HELM_")}
    sys.exit(subprocess.call(sys.argv[1:], env=environment | {"KUBECONFIG": folder + "/kubeconfig", "HOME": folder}))
END
fi
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_fixes.sh
. "$2/tests/cli/lib_fixes.sh"
set -- --no-strict --data 200MiB --file-size 10MiB --disk 10MB/s --ingest 1/min --seeds 2 --only node-drain --fail-on manifests \
    --at-most unregistered=99 --at-most incomplete=1h --at-most no_leader=1h

# The mistakes: claims at the wrong path and too small, a Raft address that is missing, and budgets that select nothing.
sed -e 's/^.*ARC_CLUSTER_ENABLED.*/&\n            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}/; /RECONCILIATION/d' \
    -e 's|mountPath: /app/data|mountPath: /srv|; /RAFT_ADVERTISE.*arc-reader/d; s/30Gi/10Mi/' \
    -e '/^kind: PodDisruptionBudget/,/^---/s/app: arc-reader/name: typo/' "$samples/arc-no-secret.yaml" >plain.yaml
mkdir -p chart/templates
echo '{apiVersion: v2, name: db, version: 1.0.0}' >chart/Chart.yaml
echo 'reader: {extraEnv: []}' >chart/values.yaml
sed -e '/serviceName: arc-reader/,$ s/^ *livenessProbe:/{{- with .Values.reader.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}\n&/' \
    -e '/^apiVersion: policy/,/^---/d' plain.yaml >chart/templates/db.yaml
export CHART=chart RELEASE=db NAMESPACE

get() { kubectl get --namespace "$NAMESPACE" "$@"; }
pod_ids() { get pods -o 'jsonpath={.items[*].metadata.uid}'; }
strategies() { get statefulsets -o 'jsonpath={.items[*].spec.updateStrategy.type}'; }

# follow NAME OPTION...: checks NAME.yaml, runs the steps of its rollout, and checks the objects of the server.
follow()
{
    name=$1
    shift
    run check "$name.yaml" --out "$name" "$@"
    expect 1 '' "$name"
    for index in 0 1; do
        json "$name/check.json" \
            "'\\n'.join([step['commands'] for step in report['rollout']['steps'] if step['commands']][$index])" \
            >"$name/$index.sh"
    done
    timeout 60 sh -c 'until [ "$(kubectl get pods -n "$NAMESPACE" -o name | wc -l)" -eq 5 ]; do sleep 1; done'
    before=$(pod_ids)
    sh -e "$name/0.sh" >"$name/log.txt" || fail "$name: the fixes cannot be applied"
    sleep 2
    [ "$(pod_ids) $(strategies)" = "$before OnDelete OnDelete" ] || fail "$name: pods restart, with $(strategies)"
    sh -e "$name/1.sh" >"$name/log.txt" || fail "$name: the strategy cannot be restored"
    [ "$(strategies)" = "RollingUpdate RollingUpdate" ] || fail "$name: the strategies are $(strategies)"
    get statefulsets,services,poddisruptionbudgets -o yaml >"$name/live.yaml"
    run check "$name/live.yaml" "$@"
    expect 0 '' "$name: the objects of the server: $(cat out.txt)"
}

NAMESPACE=plain
kubectl create namespace "$NAMESPACE" >/dev/null
kubectl apply --namespace "$NAMESPACE" -f plain.yaml >/dev/null
follow plain "$@"
sh plain/try-fixes.sh plain.yaml >fixed.yaml
run check fixed.yaml "$@"
expect 0 '' "the output of try-fixes.sh: $(cat out.txt)"

NAMESPACE=chart
helm install db chart --namespace "$NAMESPACE" --create-namespace >/dev/null
helm get manifest db --namespace "$NAMESPACE" >release.yaml
follow release "$@"
! grep -E 'kubectl (patch|replace|apply)' release/check.json || fail "a command takes an object away from Helm"

# The script works from the chart's folder without the other files, and the values file changes nothing beside it.
mv release/fix-values.yaml values.yaml
grep -q RAFT_ADVERTISE_ADDR values.yaml || fail "the snippet lacks the variable"
mv release/post-renderer.sh chart
rm -r release
before=$(get statefulsets -o 'jsonpath={.items[*].spec}')
sh chart/post-renderer.sh helm upgrade db chart --namespace "$NAMESPACE" -f values.yaml >/dev/null ||
    fail "the next upgrade"
[ "$(get statefulsets -o 'jsonpath={.items[*].spec}')" = "$before" ] || fail "the snippet changes the StatefulSets"
sed 's/arc-reader/other/g' release.yaml | sh chart/post-renderer.sh >/dev/null 2>&1 &&
    fail "the script ignores a renamed object"
sed -i 's/arc-reader/other/g' chart/templates/db.yaml
sh chart/post-renderer.sh helm template db chart 2>&1 | grep -q 'the chart has no arc-reader' ||
    fail "Helm hides the script's error"
finish
