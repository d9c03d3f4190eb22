#!/bin/sh
# Checks that the patches in this folder still fit the sources, the scenarios and the manual. Builds nothing.
# usage: check.sh ROOT
# Prints what is wrong, a line each. Exit codes: 1 something is wrong; 77 git is missing.
set -eu
command -v git >/dev/null 2>&1 || exit 77
here=$(cd "$(dirname "$0")" && pwd)
cd "$1"
found=$(
    for patch in tests/mutants/*.patch; do
        # Ignore any enclosing git repository.
        GIT_DIR=/dev/null/none git apply --check "$patch" 2>/dev/null ||
            echo "$patch: does not apply to the sources any more: plant its defect anew"
    done
    awk -f "$here/check.awk" docs/reference/properties.md docs/reference/measurements.md sim/tools/peer/conform/server.lua \
        sim/tools/peer/catalogue.lua scenarios/[!_]*/[!_]*.lua tests/regressions/*.lua tests/mutants/properties.txt \
        tests/mutants/score.tsv tests/mutants/*.patch
)
[ -z "$found" ] || { echo "$found" && exit 1; }
