#!/bin/sh
# Real nodes: a damaged copy is reported and admitted as lost, and max_staleness ends readiness without a leader.
# usage: test_node_stale.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

is_ready()
{
    "$program" status --node "$1"
}

is_stale()
{
    "$program" status --node "$1" | grep -q '^  stale  .*no leader for longer than max_staleness'
}

start writer --role writer
writer_pid=$pid writer_peers=$peers
until_true 20 is_ready "$control" || fail "the writer is not ready: $(cat writer.log)"
printf 'intact bytes' >one.parquet
give "$control" one.parquet

# The only copy changes under its old size.
printf 'X' | dd of="writer/files/$file" conv=notrunc 2>/dev/null
export ARC_CLUSTER_MAX_STALENESS=1s
start reader --role reader --seeds "$writer_peers"
until_true 40 is_ready "$control" || fail "the reader waits for a lost file: $(cat reader.log)"
until_true 40 grep -q "no node has an intact copy: $file" writer.log ||
    fail "the writer does not log the loss: $(cat writer.log)"

kill -STOP "$writer_pid"
until_true 20 is_stale "$control" || fail "the reader is not stale without a leader: $(cat reader.log)"
run status --node "$control"
expect 1 '' 'status of a stale node'
until_true 5 grep -q 'not ready: it has had no leader' reader.log || fail "the log lacks the cause: $(cat reader.log)"
kill -CONT "$writer_pid"
until_true 40 is_ready "$control" || fail "the reader stays unready: $(cat reader.log)"
finish
