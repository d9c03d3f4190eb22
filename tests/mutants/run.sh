#!/bin/sh
# The bench of planted defects; --help shows how to use it. The work is done in bench/.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=sim/setup.sh
. "$here/../../sim/setup.sh"
for tool in python3 git cmake ninja prlimit; do
    command -v $tool >/dev/null 2>&1 || setup_fail "$tool is needed: sh tests/run.sh installs it"
done
exec python3 -B "$here/bench" "$@"
