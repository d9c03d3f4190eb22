#!/bin/sh
# The workflows, the recipes for GitHub and the action pass actionlint and shellcheck.
# usage: test_workflows.sh SOURCES
set -eu
cd "$1"
for tool in actionlint shellcheck; do
    command -v "$tool" >/dev/null || { echo "SKIPPED: $tool is not installed"; exit 77; }
done
shellcheck -x .github/actions/*/*.sh
actionlint .github/workflows/*.yml docs/ci/*.yml

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT INT TERM
mkdir -p "$work/.git" "$work/.github/workflows"
cp -R .github/actions "$work/.github"
# actionlint compares a recipe with the inputs of an action only if that is local.
sed 's|OWNER/replisim/\(.*\)@COMMIT|./\1|' docs/ci/check.yml >"$work/.github/workflows/recipe.yml"
# actionlint does not read the steps of an action, so they become a workflow with the same inputs.
action=.github/actions/check/action.yml
{
    printf 'on:\n  workflow_call:\n    inputs:\n'
    sed -n '/^inputs:/,/^outputs:/s/^  \([a-z0-9-]*\):$/      \1: {type: string}/p' "$action"
    printf 'jobs:\n  action:\n    runs-on: ubuntu-latest\n    steps:\n'
    sed '1,/^  steps:/d' "$action"
} >"$work/.github/workflows/steps.yml"
cd "$work"
actionlint
