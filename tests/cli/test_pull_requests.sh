#!/bin/sh
# The workflow for pull requests is green for harmless changes, and red for a harm that only a scenario shows.
# usage: test_pull_requests.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
if ! python3 -c 'import yaml' 2>/dev/null || ! command -v gh >/dev/null || ! command -v helm >/dev/null; then
    echo "SKIPPED: this test needs helm, gh, and yaml for python3 (Debian: gh, python3-yaml)"
    exit 77
fi
python3 -B "$sources/tests/cli/pull_requests.py" "$program" "$sources"
