#!/bin/sh
# With a limit, `sweep --measure-only`, `lag` and `report` give the same exit code on random scenarios.
# usage: test_same_exit_code.sh PROGRAM SOURCES BUILD [FIRST_SEED ROUNDS]
exec python3 -B "$2/tests/cli/same_exit_code.py" "$1" "${4:-1}" "${5:-24}"
