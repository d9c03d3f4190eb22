#!/bin/sh
# Runs the GitHub action's build as on an Ubuntu runner, and checks manifests with the result. Needs root and micromamba.
# usage: sh tests/cli/action_build.sh
set -eu

checkout=$(cd "$(dirname "$0")/../.." && pwd)
steps=$checkout/.github/actions/check/steps.sh
RUNNER_TEMP=$(mktemp -d)
trap 'rm -rf --one-file-system "$RUNNER_TEMP"' EXIT INT TERM
cd "$RUNNER_TEMP"
export RUNNER_TEMP GITHUB_OUTPUT="$RUNNER_TEMP/outputs.txt"

echo ID=ubuntu >os-release
# shellcheck disable=SC2016 # for the inner shell
unshare --mount sh -ec 'mount --bind os-release /etc/os-release && bash "$0" build' "$steps" >build.log 2>&1 ||
    { tail -n 30 build.log && echo "the action's build: FAILED" && exit 1; }
grep -q 'Base system installed' build.log || { echo "FAILED: the action has not built in a root of its own" && exit 1; }

replisim-program/bin/replisim check --example >example.yaml
code=0
INPUT_MANIFESTS=example.yaml INPUT_BASELINE='' INPUT_OPTIONS='--data 10GiB --only rolling-restart --seeds 3' \
    bash "$steps" check || code=$?
if [ "$code" -ne 1 ] || ! grep -q '^### replisim check: FAIL' replisim-check.md; then
    echo "FAILED: the action's program does not find the example's problem: exit code $code"
    exit 1
fi
echo "the action's build: good"
