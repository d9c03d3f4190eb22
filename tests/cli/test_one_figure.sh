#!/bin/sh
# In random rotations, a limit just below a printed figure fails, and one just above it passes. The chart of a report
# reaches the longest wait of its table.
# usage: test_one_figure.sh PROGRAM SOURCES [BUILD [FIRST_SEED LAST_SEED]]
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

python3 "$sources/tests/cli/one_figure.py" "$program" "$sources/tests/cli/one_figure.lua" "${4:-1}" "${5:-16}" ||
    fail "a verdict differs from the printed figure"
finish
