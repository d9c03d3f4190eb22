#!/bin/sh
# Upgrades three real nodes one by one while files are flushed, rolls one back and forth, and checks that every confirmed
# file is intact on every node and that all nodes report one cluster id.
#
# usage: upgrade.sh PROGRAM SOURCES [OLDER_PROGRAM]
#
# Without OLDER_PROGRAM, PROGRAM stands in for it, and starts on the data folders that version d27a3110 stored.
set -eu
older=$(realpath "${3:-$1}")
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

newer=$program
nodes="writer-1 writer-2 reader-1"
snapshots=raft_snapshot_threshold=16
# This many flushes are confirmed between two steps.
step_count=10

control_of()
{
    cut -d ' ' -f 3 "$1.where"
}

await_ready()
{
    until_true 60 "$newer" status --node "$(control_of "$1")" || fail "$1 is not ready: $(cat "$1.log")"
    expect_voters 3 "$(control_of "$1")"
}

# Flushes to both writers in turn until the file `enough` exists. A flush to a node that is down is not confirmed.
load()
{
    number=0
    while [ -d "$scratch" ] && [ ! -e enough ]; do
        number=$((number + 1))
        head -c $((1000 + number % 7 * 30000)) /dev/urandom >"load-$number.parquet"
        if "$older" flush --node "$(control_of "writer-$((number % 2 + 1))")" "load-$number.parquet" >answer.txt 2>error.txt; then
            cat answer.txt >>confirmed.txt
        fi
        rm "load-$number.parquet"
        sleep 0.02
    done
}

has_confirmed()
{
    [ "$(wc -l <confirmed.txt)" -ge "$1" ]
}

await_load()
{
    until_true 60 has_confirmed $(($(wc -l <confirmed.txt) + step_count)) || fail "flushes fail: $(cat error.txt)"
}

# replace NODE PROGRAM
replace()
{
    kill -TERM "$(cat "$1.pid")"
    stop "$(cat "$1.pid")"
    [ "$code" -eq 0 ] || fail "$1 stops with $code: $(cat "$1.log")"
    program=$2
    start_again "$1" --config "$snapshots"
    program=$newer
    await_ready "$1"
    await_load
}

has_all()
{
    hashes "$1" | LC_ALL=C sort | LC_ALL=C comm -13 - wanted.txt >lacking.txt
    [ ! -s lacking.txt ]
}

have_one_id()
{
    for node in $nodes; do
        "$newer" status --json --node "$(control_of "$node")" | grep -o '"cluster_id":"[0-9a-f]*"' || echo "$node"
    done | sort -u >ids.txt
    [ "$(wc -l <ids.txt)" -eq 1 ]
}

: >confirmed.txt
first=--bootstrap
if [ $# -lt 3 ]; then
    tar -xzf "$sources/tests/data/stored/cluster.tar.gz" --strip-components 1
    cat "$sources/tests/data/stored/flushed.txt" >confirmed.txt
    first=
fi
seeds=
for node in $nodes; do
    launch "$node" "$older" node --data "$node" --listen "$(reserved_address)" --config "node_id=$node" \
        --role "${node%-*}" --config "$snapshots" --seeds "${seeds#,}" ${first:+"$first"}
    await_start
    note_node
    seeds=$seeds,$peers
    first=
done
for node in $nodes; do
    await_ready "$node"
done

load &
loader=$!
pids="$pids $loader"
await_load
replace reader-1 "$newer"
replace writer-1 "$newer"
if [ $# -ge 3 ]; then
    replace writer-2 "$newer"
    replace writer-2 "$older"
    replace reader-1 "$newer"
fi
replace writer-2 "$newer"
: >enough
stop "$loader"

awk '{ print $2 "  ./" $1 }' confirmed.txt | LC_ALL=C sort >wanted.txt
for node in $nodes; do
    until_true 60 has_all "$node" || fail "$node lacks confirmed files: $(cat lacking.txt "$node.log")"
done
until_true 20 have_one_id || fail "the nodes disagree on the cluster id: $(cat ids.txt)"
echo "$(wc -l <wanted.txt) confirmed files, $failures failures, $(cat ids.txt)"
finish
