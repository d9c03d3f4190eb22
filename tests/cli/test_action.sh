#!/bin/sh
# The GitHub action keeps one comment of its own up to date, and passes its inputs to replisim as text.
# usage: test_action.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
if ! python3 -c 'import yaml' 2>/dev/null || ! command -v gh >/dev/null; then
    echo "SKIPPED: this test needs gh, and yaml for python3 (Debian: gh, python3-yaml)"
    exit 77
fi
python3 "$sources/tests/cli/action_runner.py" "$program" "$sources"
