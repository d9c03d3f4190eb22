#!/bin/sh
# For each sample with a mistake, replisim check reports that mistake first, and no longer reports it after kubectl has
# applied the patch. The sound samples pass with 50 seeds. kubectl only reads files here.
# SAMPLES is a pattern that selects samples by name.
# usage: test_check_samples.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_fixes.sh
. "$2/tests/cli/lib_fixes.sh"
if ! command -v kubectl >/dev/null; then
    echo "SKIPPED: no kubectl"
    exit 77
fi
export KUBECONFIG=/dev/null
set -- --data 5GiB --file-size 10MiB --seeds 3

# apply_first_fix NAME: writes NAME/patched with `kubectl patch`, and NAME/kustomized.yaml with kustomize.
apply_first_fix()
(
    cd "$1"
    mkdir patched
    awk '/^---$/ { count += 1; next } { print >("patched/" count + 0 ".yaml") }' "$samples/$1.yaml"
    cp "$samples/$1.yaml" original.yaml
    resources=original.yaml
    patches=
    for patch in fix-1-*.yaml; do
        object=$(grep -lx "$(grep '^kind: ' "$patch")" patched/* |
            xargs -r grep -lx "metadata: {$(sed -n 's/^  name: /name: /p' "$patch")}" || true)
        if [ -z "$object" ]; then
            cp "$patch" patched/
            resources="$resources, $patch"
        else
            kubectl patch --local -f "$object" --patch-file "$patch" -o yaml >object.yaml || exit 1
            mv object.yaml "$object"
            patches="$patches{path: $patch}, "
        fi
    done
    printf 'resources: [%s]\npatches: [%s]\n' "$resources" "$patches" >kustomization.yaml
    kubectl kustomize . >kustomized.yaml
)

# simulated MANIFESTS: prints the scenario that the importer writes, without comments and in any order of fields.
simulated()
{
    "$program" import-k8s "$1" 2>/dev/null | sed 's/--.*//' | tr -cs '[:alnum:]/_' '\n' | sort
}

for sample in "$samples"/${SAMPLES:-*}.yaml; do
    name=$(basename "$sample" .yaml)
    grep -q '^# Fix: ' "$sample" || continue
    expect_first_fix "$name" "$@"
    apply_first_fix "$name" || fail "$name: kubectl refuses the patch"
    [ "$(simulated "$name/patched")" = "$(simulated "$name/kustomized.yaml")" ] ||
        fail "$name: kubectl patch and kustomize disagree"
    run check "$name/patched" "$@" --no-fixes --json
    ! has_symptom_of_first_finding "$name" out.txt || fail "$name: the finding remains after the patch"
done

for sample in "$samples"/sound-*.yaml "$sources/docs/deploy/statefulset.yaml"; do
    # shellcheck disable=SC2254 # SAMPLES is a pattern.
    case $(basename "$sample" .yaml) in ${SAMPLES:-*}) ;; *) continue ;; esac
    run check "$sample" --seeds 50 --no-fixes --out sound
    [ "$code" -eq 0 ] || fail "$sample does not pass: $(cat out.txt err.txt)"
done
finish
