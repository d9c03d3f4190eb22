#!/bin/sh
# Nodes migrate data folders that have a clean index and forgotten deletions (tests/data/stored/forgotten.tar.gz). They
# register a flush without a note, but neither a damaged flush nor a file that appears after the migration.
# usage: test_stored_forgotten.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

tar -xzf "$sources/tests/data/stored/forgotten.tar.gz" --strip-components 1 --no-same-owner
nodes="writer-1 writer-2"
awk '/intact/ { print $2 "  ./" $1 }' unregistered.txt >hashes.txt
damaged=$(awk '/damaged/ { print $1 }' unregistered.txt)
echo "other bytes" >"writer-1/files/$damaged"
# Older versions write no note for a new file, unless its request has an id.
rm "$(grep -l intact writer-1/files/flush:*)"

seeds=
for node in $nodes; do
    launch "$node" "$program" node --data "$node" --listen "$(reserved_address)" --config "node_id=$node" \
        --role writer --seeds "${seeds#,}"
    await_start
    note_node
    seeds=$seeds,$peers
done

is_migrated()
{
    grep -q '"version":2' writer-1/files/recovery:clean && grep -q "differs from what was flushed: $damaged" writer-1.log &&
        "$program" status --json --node "$(cut -d ' ' -f 3 writer-1.where)" | grep -q '"manifest":{"files":1,.*"idle":true' &&
        hashes writer-2 | cmp -s - hashes.txt
}
until_true 60 is_migrated || fail "the migration ends with other files: $(hashes writer-2) $(cat writer-1.log)"

kill -KILL "$(cat writer-1.pid)"
stop "$(cat writer-1.pid)"
echo "stray" >"writer-1/files/${damaged%/*}/stray.parquet"
start_again writer-1
until_true 60 is_migrated || fail "the second start ends with other files: $(hashes writer-2) $(cat writer-1.log)"
finish
