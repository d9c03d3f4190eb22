#!/bin/sh
# A fault at each step of a rotation finds a failed barrier that counts as passed, which the rotation alone does not.
# usage: test_each_step.sh SOURCES
set -eu
cd "$1"
program=$(sh tests/mutants/run.sh --no-build --build catchup-failed-barrier-passes)
"$program" run scenarios/steps/rotation.lua
"$program" sweep scenarios/steps/rotation.lua --each-step --jobs 1 --json --quiet | tail -n 1 | python3 -c '
import json, sys
groups = json.load(sys.stdin)["groups"]
for group in groups:
    print(group["property"], group["place"], group["repeat"])
if not any(group["property"] == "query-complete" and group["place"].endswith("/no-barrier") for group in groups):
    sys.exit("FAILED: no run violates query-complete at no-barrier")'
