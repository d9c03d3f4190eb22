#!/bin/sh
# A run that the system denies memory ends with exit code 3 and one message, and leaves no file behind.
# usage: test_out_of_memory.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

if is_sanitized; then
    exit 0 # Sanitizers reserve more address space than any of these limits.
fi

echo 'return { name = "cluster", about = "x", run = function() end,
  cluster = { readers = 20, files = { count = 100000, bytes = 1 } } }' >cluster.lua
echo 'return { name = "script", about = "x",
  run = function() local t = {} for i = 1, 10000000 do t[i] = i end end }' >script.lua
mkdir results

for scenario in cluster.lua script.lua; do
    for limit_mib in 48 64 80 96; do
        case="$scenario with $limit_mib MiB"
        code=0
        # shellcheck disable=SC3045
        (ulimit -v $((limit_mib * 1024)) &&
            exec "$program" run $scenario --json --out results --trace results/trace.jsonl) \
            >out.txt 2>err.txt || code=$?
        [ $code -eq 3 ] || fail "$case: exit code $code"
        [ "$(cat out.txt err.txt)" = "error: out of memory (the system had no more memory)" ] ||
            fail "$case: printed $(cat out.txt err.txt)"
        [ -z "$(ls -A results)" ] || fail "$case: left $(ls -A results)"
    done
done
finish
