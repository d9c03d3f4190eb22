#!/bin/sh
# A real node starts on a full volume, names the cause, and recovers (docs/internals/behaviour.md, 18). The scenario
# storage/restart_on_a_full_volume.lua shows the same of simulated nodes. usage: full_volume.sh PROGRAM SOURCES
set -eu
if [ -z "${HAS_OWN_MOUNTS:-}" ]; then
    unshare -rm sh -c 'mount -t tmpfs none /mnt' 2>/dev/null || exit 77
    HAS_OWN_MOUNTS=1 exec unshare -rm sh "$0" "$@"
fi
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
trap 'kill -KILL $pids 2>/dev/null; umount -l "$scratch"/*/; rm -rf "$scratch"' EXIT

nodes="writer-1 writer-2 reader-1"

fill()
{
    cat /dev/zero >>"$1/ballast" 2>/dev/null || :
}

control_of()
{
    cut -d ' ' -f 3 "$1.where"
}

# has_files NODE COUNT MISSING
has_files()
{
    "$program" status --json --node "$(control_of "$1")" >"$1.json" || :
    grep -q "\"manifest\":{\"files\":$2,\"index\":[0-9]*,\"missing\":$3}" "$1.json"
}

expect_files()
{
    until_true 40 has_files "$@" || fail "$1 does not have $2 files with $3 missing: $(cat "$1.json" "$1.log")"
}

expect_warning()
{
    until_true 20 grep -q 'raft: the volume is full' "$1.log" || fail "$1 does not name the full volume: $(cat "$1.log")"
}

# flush_large MEASUREMENT: sets $file.
flush_large()
{
    run flush --node "$(control_of writer-1)" --measurement "$1" large.parquet
    expect 0 '' "a flush to the node with room"
    read -r file _ <out.txt
}

# restart_full NODE SIGNAL: restarts the node, and fills any space that the old process frees.
restart_full()
{
    fill "$1"
    kill "-$2" "$(cat "$1.pid")"
    stop "$(cat "$1.pid")"
    fill "$1"
    start_again "$1"
    await_start
    expect_warning "$1"
}

# The writers of version d27a3110 stopped gracefully, so their folders have no space in reserve.
for node in $nodes; do
    mkdir "$node"
    mount -t tmpfs -o size=60m none "$node"
done
tar -xzf "$sources/tests/data/stored/cluster.tar.gz" --strip-components 1 --no-same-owner
fill writer-2
seeds=
for node in $nodes; do
    launch "$node" "$program" node --data "$node" --listen "$(reserved_address)" --config "node_id=$node" \
        --role "${node%-*}" --seeds "${seeds#,}"
    await_start
    note_node
    seeds=$seeds,$peers
done
expect_warning writer-2
expect_files writer-2 20 0
rm writer-2/ballast
expect_voters 3 "$(control_of writer-1)"

head -c 3000000 /dev/urandom >large.parquet
flush_large old
old=$file
expect_files reader-1 21 0
expect_files writer-2 21 0

# Two of three voters restart on full volumes, so a commit needs the log of one of them.
restart_full reader-1 KILL
expect_files reader-1 21 0
restart_full writer-2 TERM
expect_files writer-2 21 0
# libraft keeps trying to allocate a log segment of 8 MiB, and frees the space again when that fails. So up to that much
# can be free after `fill`, and the file must be larger.
head -c 9000000 /dev/urandom >large.parquet
fill reader-1
fill writer-2
flush_large refused
expect_files reader-1 22 1

# Deletions make room.
run delete --node "$(control_of writer-1)" "$file" "$old"
expect 0 '' "a deletion on full volumes"
until_true 20 test ! -e "reader-1/files/$old" -a ! -e "writer-2/files/$old" || fail "the deleted file stays"
head -c 2000000 /dev/urandom >large.parquet
flush_large new
expect_files reader-1 21 0
expect_files writer-2 21 0
finish
