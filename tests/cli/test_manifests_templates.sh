#!/bin/sh
# The templates for --manifests run on every sample of manifests and on other shapes of cluster, or say why they do not.
# Their rollout agrees with that of `check`. Without "all", each run has one seed, and two samples are compared.
# usage: test_manifests_templates.sh PROGRAM SOURCES BUILD [all]
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"
samples=$sources/tests/data/check

for name in rollout writer-crash lost-volume; do
    run new "own/$name" --like "model-k8s-$name"
    has out.txt "own/$name.lua --manifests"
    run run "own/$name.lua"
    expect 2 'run with --manifests' "$name without manifests"
done

mkdir shapes
sed 's/replicas: 3/replicas: 1/; s/,arc-writer-1[^"]*//' arc.yaml >shapes/one-writer.yaml
sed 's/replicas: 2/replicas: 0/' arc.yaml >shapes/no-readers.yaml
{ cat arc.yaml && reader_set | sed 's/arc-reader/arc-spare/'; } >shapes/two-reader-sets.yaml
{ cat arc.yaml && reader_set | sed 's/"reader"/"compactor"/; s/replicas: 2/replicas: 1/'; } |
    tac | sed '1,/^---/s/arc-reader/arc-compactor/' | tac >shapes/compactor.yaml
tac arc.yaml | sed '1,/^---/{s/StatefulSet/Deployment/; /serviceName\|podManagementPolicy/d}' | tac >shapes/deployment.yaml
sed 's/^  podManagementPolicy.*/&\n  updateStrategy: {type: OnDelete}/' arc.yaml >shapes/on-delete.yaml
sed 's/^  podManagementPolicy.*/&\n  updateStrategy: {rollingUpdate: {partition: 2}}/' arc.yaml >shapes/partition.yaml
sed '0,/arc:26.09.4/s//arc:26.09.3/' arc.yaml >shapes/two-versions.yaml

seeds=1
[ "${4:-}" != all ] || seeds=5
for manifests in shapes/*.yaml "$samples"/*.yaml "$sources"/tests/data/stored/check/*.yaml \
    "$sources/tests/kubernetes/real/many_fields.yaml"; do
    run sweep own --manifests "$manifests" --seeds 1..$seeds --json --jobs 1
    python3 -S -c 'import json, sys
runs = [json.loads(line) for line in sys.stdin][:-1]
assert len(runs) == 3 * int(sys.argv[1]), "runs are missing"
for run in runs:
    if run["verdict"] == "error":
        assert "does not apply: the manifests have no reader" in run["error"], run["error"]
        assert not any(node.startswith("reader") for node in run["staleness"]), run["repeat"]
    else:
        assert run["outcome"]["acknowledged"] > 0 and run["effects"] and not run["vacuous"], run["repeat"]
    ' $seeds <out.txt || fail "$manifests: $(cat err.txt)"
done

# These samples have images whose behaviour is unknown.
for manifests in "$sources"/tests/data/kubernetes/*.yaml; do
    run sweep own --manifests "$manifests"
    expect 2 'is neither Arc nor replisim|does not say which version' "$manifests"
done

for shape in on-delete partition deployment; do
    sed 's/c:sleep("30s")/for _, set in ipairs(c:controllers()) do for _, event in ipairs(set:events()) do\
      if event.reason == "Killing" then print("stopped " .. event.pod) end end end/' own/rollout.lua >counted.lua
    run run counted.lua --manifests "shapes/$shape.yaml"
    [ "$(grep -o 'stopped .*' err.txt | sort -u | wc -l)" -eq 5 ] || fail "$shape: not every pod is replaced: $(cat err.txt)"
done

# In arc-replication-off.yaml, answers stay incomplete until the run ends, so its figures are not compared.
set -- "$samples/arc-reader-empty-dir.yaml" "$samples/sound-writer-and-readers.yaml"
# shellcheck disable=SC2046 # The names have no spaces.
[ $seeds -eq 1 ] || set -- $(find "$samples" -name '*.yaml' ! -name arc-replication-off.yaml)
python3 "$sources/tests/cli/manifests_agreement.py" "$program" 1..5 "$@" || fail "the rollout disagrees with that of check"
finish
