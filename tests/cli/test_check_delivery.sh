#!/bin/sh
# The patches and commands of replisim check are safe to follow. test_check_apply.sh runs them on a real API server.
# usage: test_check_delivery.sh PROGRAM SOURCES BUILD
# shellcheck disable=SC2016 # The manifests and the commands have $ signs.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_fixes.sh
. "$2/tests/cli/lib_fixes.sh"
sed 's/^.*ARC_CLUSTER_ENABLED.*/&\n            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}/; /RECONCILIATION/d' \
    "$samples/arc-no-secret.yaml" >arc.yaml

# check NAME OPTION...: checks NAME.yaml into the directory NAME, and leaves the Markdown in NAME/comment.md.
check()
{
    name=$1
    shift
    run check "$name.yaml" --seeds 1 --only scale --at-most unregistered=99 --out "$name" --markdown "$@"
    expect 1 '' "$name"
    cp out.txt "$name/comment.md"
}

# holds NAME EXPRESSION: the expression is true for the report. `fix` is its first fix.
holds()
{
    [ "$(json "$1/check.json" "(lambda fix: bool($2))(report['findings'][0].get('fix'))")" = True ] ||
        fail "$1: not true: $2"
}

# An address gets the pod's own name, after the variables that it refers to. A harmless rollout needs no caution.
while IFS='|' read -r name edit variables; do
    sed "/serviceName: arc-reader/,\$ { $edit; }" arc.yaml >"$name.yaml"
    check "$name" --data 20MiB
    found=$(sed -n 's/^ *- name: \([A-Z]\)/\1/p' "$name"/fix-1-*.yaml | xargs)
    [ "$found" = "POD_NAME POD_NAMESPACE $variables" ] || fail "$name: the patch has $found"
    grep -qF '"$(POD_NAME).arc-reader.$(POD_NAMESPACE).svc.cluster.local:9200"' "$name"/fix-1-*.yaml ||
        fail "$name: the Raft address"
done <<'END'
missing|/RAFT_ADVERTISE/d|ARC_CLUSTER_RAFT_ADVERTISE_ADDR
service|s/).arc-reader:/).arc-writer:/|ARC_CLUSTER_ADVERTISE_ADDR ARC_CLUSTER_RAFT_ADVERTISE_ADDR
END
holds missing 'report["rollout"]["verdict"] == "safe" and "caution" not in fix and "post_renderer" not in report'
holds missing 'all("--namespace \"${NAMESPACE:?}\"" in command for command in fix["apply"])'

# The files are in the containers, so the restart that mounts the claims would lose them.
sed 's|mountPath: /app/data|mountPath: /srv|' arc.yaml >mount.yaml
check mount --data 400MiB --file-size 10MiB --disk 10MB/s --ingest 1/min
holds mount 'report["rollout"]["verdict"] == "needs_order" and "loses data" in fix["caution"]'
holds mount 'fix["apply"] and all("OnDelete" in command for command in fix["apply"])'
holds mount 'any("resume-statefulset-arc-writer" in each for step in report["rollout"]["steps"] for each in step["commands"])'
eval "set -- $(json mount/check.json 'report["rollout"]["reproduce"]')"
shift
run "$@"
expect 1 '' "the scenario of the harmful rollout"

# A single pod has no peer from which to get its files back.
sed 's/replicas: 3/replicas: 1/; s|--data, /data|--data, /srv|' "$samples/sound-three-writers.yaml" >single.yaml
run check single.yaml --data 20MiB --seeds 1 --only pod-crash --out single
holds single 'report["rollout"]["verdict"] == "unsafe" and "Copy the data" in str(report["rollout"]["steps"])'

# No patch repeats a value beside the one that it changes: in another argument, in a script, or in a claim template.
sed 's|--data, /data|&, --config, replication_enabled=false, --config, "cluster_name=swordfish"|' \
    "$samples/sound-three-writers.yaml" >word.yaml
sed 's|^\( *\)image: .*|&\n\1command: [sh, -c, "export ARC_CLUSTER_REPLICATION_ENABLED=false U=a:swordfish@b; exec ./arc"]|' \
    arc.yaml >script.yaml
sed 's|metadata: {name: data}|metadata: {name: data, annotations: {note: swordfish}}|; s/30Gi/10Mi/' arc.yaml >claim.yaml
for name in word script claim; do
    check "$name" --data 20MiB
    ! grep -rl --exclude='*.lua' swordfish "$name" || fail "$name: a value is copied"
done
grep -q 'value: "replication_enabled=true"' word/fix-1-*.json6902.yaml || fail "an argument gets no patch"
holds script '"`command`" in fix["manual"] and not fix["patches"] and "try_fixes" not in report'
grep -q '/spec/volumeClaimTemplates/0/spec/resources/requests/storage' claim/fix-1-*-reader.json6902.yaml ||
    fail "a claim template gets no patch"

# Each sign of Helm suffices, and no command then changes an object with kubectl.
while IFS='|' read -r name edit release; do
    sed "$edit" missing.yaml >"$name.yaml"
    check "$name" --data 20MiB
    holds "$name" "fix['apply'] == ['sh $name/post-renderer.sh helm upgrade ' + '$release' + ' --reuse-values']"
    holds "$name" 'fix["values"]["lines"][:2] == ["reader:", "  extraEnv:"] and "guess" in fix["values"]["text"]'
done <<'END'
source|s,^---,&\n# Source: db/templates/all.yaml,|"${RELEASE:?}" "${CHART:?}" --namespace "${NAMESPACE:?}"
label|s,^metadata: {,&labels: {app.kubernetes.io/managed-by: Helm\, app.kubernetes.io/instance: a}\, ,|a "${CHART:?}" --namespace "${NAMESPACE:?}"
annotation|s,^metadata: {,&annotations: {meta.helm.sh/release-name: b\, meta.helm.sh/release-namespace: c}\, ,|b "${CHART:?}" --namespace c
END
# With --to, the installed chart and its values would not make the upgrade that was simulated.
check source --data 20MiB --to source.yaml --only upgrade
holds source 'all(each.endswith(""" --values "${VALUES:?}\"""") for each in fix["apply"]) and fix["apply"]'
# One release gets one post-renderer, even if only some of its objects name it.
sed 's/^metadata: {name: arc-reader/metadata: {labels: {app.kubernetes.io\/instance: a}, name: arc-reader/
    s,^---,&\n# Source: db/templates/all.yaml,; s/ready, port: 8000/ready, port: 8001/' missing.yaml >partly.yaml
check partly --data 20MiB
[ "$(echo partly/post-renderer*)" = partly/post-renderer.sh ] || fail "post-renderers:" partly/post-renderer*
holds source 'fix["templates"] == ["db/templates/all.yaml"]'

# The script gets the files without a simulated object too.
echo '{apiVersion: v1, kind: ServiceAccount, metadata: {name: arc}}' >account.yaml
check missing account.yaml --data 20MiB
holds missing 'report["try_fixes"] == "sh missing/try-fixes.sh missing.yaml account.yaml"'
finish
