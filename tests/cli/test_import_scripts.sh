#!/bin/sh
# The reader of start scripts agrees with dash and bash, or gives up.
# usage: test_import_scripts.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
command -v dash >/dev/null && command -v bash >/dev/null || exit 77
python3 "$sources/tests/cli/start_scripts.py" "$program" 60
