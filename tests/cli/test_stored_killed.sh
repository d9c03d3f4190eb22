#!/bin/sh
# Nodes recover from the data folders that a released version left when it was killed (killed.tar.gz, replaced.tar.gz,
# stopped.tar.gz, crashed.tar.gz, forced.tar.gz and receipts.tar.gz in tests/data/stored). They register each
# acknowledged flush, unless it was registered before.
# usage: test_stored_killed.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

# unpack SAMPLE: extracts the sample into a new working folder, and lists the last version of each path in hashes.txt.
unpack()
{
    cd "$(mktemp -d "$scratch/$1.XXXXXX")"
    tar -xzf "$sources/tests/data/stored/$1.tar.gz" --strip-components 1 --no-same-owner --warning=no-timestamp
    awk '{ last[$1] = $2 } END { for (path in last) print last[path] "  ./" path }' registered.txt unregistered.txt |
        LC_ALL=C sort -k 2 >hashes.txt
}

# count_notes: prints the number of flush notes, which record the unregistered flushes.
count_notes()
{
    find . -name 'flush:*' | wc -l
}

has_no_notes()
{
    [ "$(count_notes)" -eq 0 ]
}

# is_complete NODE: the node is ready and idle, and its manifest and disk have exactly the files of hashes.txt. Only the
# disk may also have stray.parquet.
is_complete()
{
    "$program" status --json --node "$(cut -d ' ' -f 3 "$1.where")" >"$1.json" &&
        grep -q "\"manifest\":{\"files\":$(wc -l <hashes.txt),\"index\":[0-9]*,\"missing\":0}.*\"idle\":true" "$1.json" &&
        hashes "$1" | grep -v /stray.parquet | cmp -s - hashes.txt
}

# has_registrations NODE: the node has applied one registration for each version, with its hash and size.
has_registrations()
{
    sed -n '/"name":"registered"/s/.*"path":"\([^"]*\)","sha256":"\([^"]*\)".*"size_bytes":\([0-9]*\).*/\1  \2  \3/p' \
        "$1.jsonl" | LC_ALL=C sort | cmp -s - versions.txt
}

# expect_recovery NAME: starts $nodes at new addresses, and waits until they have processed all notes and are complete.
expect_recovery()
{
    seeds=
    for node in $nodes; do
        launch "$node" "$program" node --data "$node" --listen 127.0.0.1:0 --config "node_id=$node" --role "${node%-*}" \
            --trace "$node.jsonl" --seeds "${seeds#,}"
        await_start
        note_node
        seeds=$seeds,$peers
    done
    until_true 60 has_no_notes || fail "$1: flush notes remain: $(find . -name 'flush:*')"
    for node in $nodes; do
        until_true 60 is_complete "$node" ||
            { fail "$1: $node has other files: $(hashes "$node") $(cat "$node.log")" && finish; }
    done
    expect_voters 3 "$control"
}

kill_nodes()
{
    for pid in $pids; do
        kill -KILL "$pid"
        stop "$pid"
    done
}

# expect_registrations FILE...: each of $nodes has applied exactly the registrations that these files list.
expect_registrations()
{
    LC_ALL=C sort "$@" >versions.txt
    for node in $nodes; do
        until_true 10 has_registrations "$node" || fail "$node has other registrations: $(grep registered "$node.jsonl")"
    done
}

# ---- Unregistered flushes. One replaces a registered file, which only its note shows. ----
nodes="writer-1 writer-2 reader-1"
unpack killed
if [ "$(count_notes)" -ne 3 ] || [ "$(wc -l <hashes.txt)" -ne 4 ] || [ "$(hashes reader-1 | wc -l)" -ne 2 ]; then
    fail "killed.tar.gz has other files"
fi
expect_recovery "unregistered flushes"
expect_registrations registered.txt unregistered.txt
kill_nodes

# ---- Replacements and deletions, both in the snapshot and in the log behind it ----
unpack replaced
[ "$(count_notes)" -eq 1 ] || fail "replaced.tar.gz has other files"
expect_recovery "replacements and deletions"
expect_registrations registered.txt unregistered.txt deleted.txt
# A node could replace what it cannot read by a copy from its peers. Only the unregistered flush may be fetched.
read -r _ _ size <unregistered.txt
for row in writer-1:0 "writer-2:$size" "reader-1:$size"; do
    node=${row%:*}
    grep -q "\"body_bytes\":${row#*:}[,}]" "$node.json" || fail "$node fetched stored files again: $(cat "$node.json")"
    [ "$(grep -c '"name":"restored"' "$node.jsonl")" -eq 1 ] || fail "$node did not load only its own snapshot"
done
kill_nodes

# ---- Without unregistered flushes, the nodes keep their cluster and fetch nothing ----
unpack stopped
expect_recovery "a complete cluster"
sed 2d registered.txt >surviving.txt # The snapshot no longer has the first version of replaced-1.
expect_registrations surviving.txt
for node in $nodes; do
    grep -q '"cluster_id":"1a2e6df4492be041"' "$node.json" || fail "$node is in another cluster: $(cat "$node.json")"
    grep -q '"body_bytes":0[,}]' "$node.json" || fail "$node fetched stored files again: $(cat "$node.json")"
    [ "$(grep -c '"name":"restored"' "$node.jsonl")" -eq 1 ] || fail "$node did not load only its own snapshot"
done
kill_nodes

# ---- With an unregistered flush, the nodes keep their cluster and fetch only that file ----
unpack crashed
expect_recovery "a crashed cluster"
expect_registrations registered.txt unregistered.txt
read -r _ _ size <unregistered.txt
for row in writer-1:0 "writer-2:$size" "reader-1:$size"; do
    node=${row%:*}
    grep -q '"cluster_id":"1a2fb0c9af19f129"' "$node.json" || fail "$node is in another cluster: $(cat "$node.json")"
    grep -q "\"body_bytes\":${row#*:}[,}]" "$node.json" || fail "$node fetched stored files again: $(cat "$node.json")"
done
kill_nodes

# ---- A forced cluster keeps its generation, and takes in a node whose log is of the previous one ----
unpack forced
expect_recovery "a forced cluster"
size=$(awk '/new[.]parquet/ { print $3 }' registered.txt)
for row in writer-1:0 "writer-2:$size" reader-1:0; do
    node=${row%:*}
    grep -q '"cluster_id":"1a2e1f4db9dd9651".*"log":{"generation":2,' "$node.json" ||
        fail "$node is not in the forced cluster: $(cat "$node.json")"
    grep -q "\"body_bytes\":${row#*:}[,}]" "$node.json" || fail "$node fetched stored files again: $(cat "$node.json")"
done
expect_registrations registered.txt
kill_nodes

# ---- Notes of registered flushes do not bring back files that were deleted or replaced since ----
nodes="writer-1 writer-2 writer-3"
unpack receipts
if [ "$(count_notes)" -ne 6 ] || [ "$(hashes writer-3 | grep -cvFf hashes.txt)" -ne 4 ]; then
    fail "receipts.tar.gz has other files"
fi
# A node that ignored its marker recovery:clean would search its disk, and register this file although it has no note.
read -r path _ <unregistered.txt
echo stray >"writer-2/files/${path%/*}/stray.parquet"
expect_recovery "notes of registered flushes"
kill_nodes

# ---- The receipts alone prevent that, once the snapshot has forgotten former registrations and request ids ----
unpack receipts
for snapshot in writer-[12]/raft/snapshot-2-64-*.meta; do
    cp receipts-only.snapshot "${snapshot%.meta}"
done
expect_recovery "receipts alone"
kill_nodes
finish
