#!/bin/sh
# For each scenario of the library that fails on arc-26.09, the terminal, JSON, JUnit and the page have one leading cause.
# It takes every STEP-th scenario, and by default every eighth.
# usage: test_leading_cause.sh PROGRAM SOURCES [BUILD [STEP]]
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
unset GITHUB_ACTIONS

find "$sources/scenarios" -name '*.lua' ! -path '*/scenarios/_*' ! -name '_*' | LC_ALL=C sort | awk "NR % ${4:-8} == 0" >paths.txt
mkdir runs
while read -r path; do
    set -- "$path" --release arc-26.09 --set shortcuts=true
    run sweep "$@" --seeds 1..1 --no-verdict --db sweep.db --junit junit.xml
    rm -f sweep.db
    grep -q '^  runs  *1 failed' out.txt || continue
    folder=$(mktemp -d runs/XXXXXX)
    mv out.txt junit.xml "$folder"
    run_without_plots run "$@" --quiet --out "$folder/run"
    expect 1 '' "$path"
done <paths.txt
python3 "$sources/tests/cli/leading_cause.py" || fail "the views differ"
finish
