#!/bin/sh
# Requires that a command succeeds and prints a matching line. ctest's PASS_REGULAR_EXPRESSION ignores the exit code.
# usage: passes_and_prints.sh PATTERN COMMAND...
set -eu
pattern=$1
shift
code=0
output=$("$@" 2>&1) || code=$?
printf '%s\n' "$output"
[ "$code" -eq 0 ] || { echo "FAILED: exit code $code" && exit 1; }
printf '%s\n' "$output" | grep -Eq -- "$pattern" || { echo "FAILED: no line matches $pattern" && exit 1; }
