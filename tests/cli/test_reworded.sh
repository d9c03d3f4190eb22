#!/bin/sh
# No verdict, id or exit code depends on the words of a message. reworded/compare.py has the cases.
# usage: test_reworded.sh PROGRAM SOURCES BUILD
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
command -v python3 >/dev/null 2>&1 || { echo "SKIPPED: no python3" && exit 77; }
if is_sanitized; then
    echo "SKIPPED: the messages are the same in every build, and other tests run these commands with sanitizers"
    exit 77
fi
python3 -B "$here/reworded/compare.py" "$3/tests/cli/replisim_uncompiled" "$sources"
