#!/bin/sh
# Nodes register and copy the flushes that a released version acknowledged, but had not registered when it was killed
# (tests/data/stored/killed.tar.gz).
# usage: test_stored_killed.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

tar -xzf "$sources/tests/data/stored/killed.tar.gz" --strip-components 1 --no-same-owner
nodes="writer-1 writer-2 reader-1"

# count_notes: prints the number of flush notes, which record the unregistered flushes.
count_notes()
{
    find . -name 'flush:*' | wc -l
}

# The last version of each path must prevail. One unregistered flush replaces a registered file, which only its note shows.
awk '{ last[$1] = $0 } END { for (path in last) print last[path] }' registered.txt unregistered.txt | LC_ALL=C sort >files.txt
awk '{ print $2 "  ./" $1 }' files.txt >hashes.txt
LC_ALL=C sort registered.txt unregistered.txt >versions.txt
if [ "$(count_notes)" -ne 3 ] || [ "$(wc -l <files.txt)" -ne 4 ] || [ "$(hashes reader-1 | wc -l)" -ne 2 ]; then
    fail "the sample has other files"
fi

seeds=
for node in $nodes; do
    launch "$node" "$program" node --data "$node" --listen 127.0.0.1:0 --config "node_id=$node" --role "${node%-*}" \
        --trace "$node.jsonl" --seeds "${seeds#,}"
    await_start
    note_node
    seeds=$seeds,$peers
done

# is_complete NODE: the node is ready and idle, and its disk has exactly the four files of its manifest.
is_complete()
{
    "$program" status --json --node "$(cut -d ' ' -f 3 "$1.where")" >"$1.json" &&
        grep -q '"manifest":{"files":4,"index":[0-9]*,"missing":0}.*"idle":true' "$1.json" &&
        hashes "$1" | cmp -s - hashes.txt
}

# has_registrations NODE: the node has applied one registration for each version, with its hash and size.
has_registrations()
{
    sed -n '/"name":"registered"/s/.*"path":"\([^"]*\)","sha256":"\([^"]*\)".*"size_bytes":\([0-9]*\).*/\1  \2  \3/p' \
        "$1.jsonl" | LC_ALL=C sort | cmp -s - versions.txt
}

has_no_notes()
{
    [ "$(count_notes)" -eq 0 ]
}

for node in $nodes; do
    until_true 60 is_complete "$node" || { fail "$node has other files: $(hashes "$node") $(cat "$node.log")" && finish; }
    until_true 10 has_registrations "$node" || fail "$node has other registrations: $(grep registered "$node.jsonl")"
done
until_true 10 has_no_notes || fail "flush notes remain: $(find . -name 'flush:*')"
expect_voters 3 "$control"
finish
