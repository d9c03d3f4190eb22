#!/bin/sh
# A real node keeps serving after SIGTERM until its files are safe (docs/internals/behaviour.md 13.4).
# usage: handover.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

has_file()
{
    [ "$(hashes "$1" | cut -d ' ' -f 1)" = "$sha256" ]
}

echo "the only rows" >rows.parquet
start first --role writer --config shutdown_timeout=120
first_pid=$pid seed=$peers
until_true 20 "$program" status --node "$control" || fail "the first node is not ready: $(cat first.log)"
give "$control" rows.parquet

# The only node waits for a successor, and logs why.
kill -TERM "$first_pid"
until_true 20 grep -q 'no peer can take it.*second signal' first.log ||
    fail "the node does not log why it waits: $(cat first.log)"
start source --role writer --seeds "$seed" --config shutdown_timeout=120
until_true 40 has_file source || fail "the successor lacks the file: $(cat first.log source.log)"
stop "$first_pid"
[ "$code" -eq 0 ] || fail "the first node exits with $code: $(cat first.log)"

# The first node has given up its vote, so the successor can admit a node alone (docs/internals/behaviour.md 15.3).
source_pid=$pid seed=$peers
until_true 20 "$program" status --node "$control" || fail "the source is not ready: $(cat source.log)"
start peer --role writer --seeds "$seed"
until_true 40 "$program" status --node "$control" || fail "the peer is not ready: $(cat peer.log)"

# The last peer verifies its copy, which is damaged under the same size and modification time.
cp -p "peer/files/$file" intact
printf X | dd of="peer/files/$file" conv=notrunc 2>/dev/null
touch -r intact "peer/files/$file"
! has_file peer || fail "the copy is not damaged"
kill -TERM "$source_pid"
until_true 40 has_file peer || fail "the damaged copy is not repaired: $(cat source.log peer.log)"
kill -KILL "$source_pid" 2>/dev/null || :
stop "$source_pid"
finish
