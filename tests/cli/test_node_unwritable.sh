#!/bin/sh
# Real nodes: a leader whose volume refuses uploads reports it, and another node takes over.
# usage: test_node_unwritable.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

export ARC_CLUSTER_HEALTH_CHECK_INTERVAL=1
cat >read_only.lua <<'LUA'
return {
  name = "read-only",
  run = function(c)
    c:sleep("1s")
    c:node():disk{ write_error = 1 }
    c:sleep("1h")
  end,
}
LUA
start first --role writer --faults read_only.lua
first_control=$control
start second --role writer --seeds "$peers"
until_true 20 grep -q 'fault begins' first.log || fail "the fault does not begin: $(cat first.log)"

printf 'rows' >one.parquet
run flush --node "$first_control" --measurement cpu one.parquet
[ "$code" -ne 0 ] || fail "a volume that refuses writes takes a file"
grep -q 'its log names the file' err.txt || fail "the error does not point to the log: $(cat err.txt)"
until_true 30 grep -q 'cannot write to its volume' first.log || fail "the log lacks the cause: $(cat first.log)"
until_true 30 grep -q 'this node leads' second.log || fail "leadership does not move: $(cat second.log)"
give "$control" one.parquet
finish
