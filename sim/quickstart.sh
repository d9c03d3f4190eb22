#!/bin/sh
# Builds replisim and runs a first scenario: a rollout under load. From a fresh checkout on Linux this is
# the one command to see it work.
#
# usage: sh sim/quickstart.sh [OPTION of `replisim run`...]      e.g. --seed 7 --set files=1000
set -eu
case ${1:-} in
-h | --help) exec sed -n '2,5s/^# \{0,1\}//p' "$0" ;;
esac

root=$(cd "$(dirname "$0")/.." && pwd)
cd "$root"
. sim/setup.sh

scenario=model-rollout
out=out/quickstart

# shellcheck disable=SC2086 # a list of words
setup_packages $setup_build_packages
setup_say "building (build/release)"
mkdir -p build
if ! { cmake --preset release -DREPLISIM_TESTS=OFF &&
    cmake --build --preset release -j "$(setup_jobs)"; } >build/quickstart.log 2>&1; then
    tail -n 40 build/quickstart.log >&2
    setup_fail "the build failed; its output is in build/quickstart.log"
fi
status=0
build/release/sim/cli/replisim run "$scenario" --out "$out" "$@" || status=$?
if [ -f "$out/index.html" ]; then
    printf '\nThe report: file://%s/%s/index.html\n' "$root" "$out"
fi
cat <<END

To add replisim to the PATH of this shell:
  export PATH="$root/build/release/sim/cli:\$PATH"
END
exit "$status"
