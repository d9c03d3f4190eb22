#!/bin/sh
# No run of random rotations passes with a lost or never visible write that no limit allows.
# usage: test_default_limits.sh PROGRAM SOURCES [BUILD [FIRST_SEED COUNT]]
exec python3 -B "$2/tests/cli/default_limits.py" "$1" "${4:-1}" "${5:-60}"
