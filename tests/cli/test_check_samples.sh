#!/bin/sh
# For each sample with a mistake, replisim check reports that mistake first, and finds nothing in the manifests after kubectl
# has applied the patches. The sound samples pass with 50 seeds. kubectl only reads files here.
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
set -- --data 5GiB --file-size 10MiB --seeds 3 --no-strict

for sample in "$samples"/${SAMPLES:-*}.yaml; do
    name=$(basename "$sample" .yaml)
    grep -q '^# Fix: ' "$sample" || continue
    expect_first_fix "$name" "$@"
    sh "$name/try-fixes.sh" "$sample" >"$name/fixed.yaml" || fail "$name: kubectl refuses the patches"
    run check "$name/fixed.yaml" "$@" --fail-on manifests
    expect 0 '' "$name with its fixes"
    for earlier in --from="$sample" --baseline="$name/check.json"; do
        run check "$name/fixed.yaml" "$@" --fail-on manifests "$earlier" --out gate
        [ "$code" -ne 0 ] || continue
        ids=$(sed -n 's/^accept  *--accept //p' out.txt)
        echo "$name, ${earlier%%=*}: --accept $ids"
        run check "$name/fixed.yaml" "$@" --fail-on manifests "$earlier" --accept "$ids" --out gate
        expect 0 '' "$name: the gate blocks its own fixes with ${earlier%%=*}"
    done
done

for sample in "$samples"/sound-*.yaml "$sources/docs/deploy/statefulset.yaml"; do
    # shellcheck disable=SC2254 # SAMPLES is a pattern.
    case $(basename "$sample" .yaml) in ${SAMPLES:-*}) ;; *) continue ;; esac
    run check "$sample" --seeds 50 --no-fixes --no-strict --out sound
    [ "$code" -eq 0 ] || fail "$sample does not pass: $(cat out.txt err.txt)"
done
finish
