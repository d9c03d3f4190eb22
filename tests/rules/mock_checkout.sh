# shellcheck shell=sh
# Copies the scripts of CI from the checkout $1 to the working directory. With bin/ first on the PATH, they install and
# build nothing.
mkdir -p .ci sim tests/cli tests/determinism tests/rules bin
cp "$1/.ci/run" .ci
cp "$1/tests/run.sh" tests
cp "$1/tests/rules/summary.py" "$1/tests/rules/may_skip.txt" tests/rules
: >tests/cli/action_build.sh
: >tests/cli/clean_systems.sh
: >tests/determinism/compare.sh
echo 'setup_build_packages=; setup_packages() { :; }; setup_conda_tool() { :; }
setup_jobs() { echo 1; }' >sim/setup.sh
printf '#!/bin/sh\necho "cmake $*"\n' >bin/cmake
chmod +x bin/cmake
