#!/bin/sh
# Upgrades three real nodes one by one while files are flushed, replaced and deleted. Checks that every node has exactly
# the confirmed version of each file, and that all nodes report one cluster id.
#
# usage: upgrade.sh PROGRAM SOURCES [OLDER_PROGRAM [tls]]
#
# With OLDER_PROGRAM, the whole cluster is also rolled back, and upgraded again. Without it, PROGRAM stands in for it,
# and starts on the data folders that version d27a3110 stored.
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

# flush_to WRITER FILE BYTES: succeeds if the flush is confirmed, and leaves its answer in answer.txt.
flush_to()
{
    head -c "$3" /dev/urandom >"$2"
    "$older" flush --node "$(control_of "$1")" "$2" >answer.txt 2>error.txt
}

# Flushes to both writers in turn until the file `enough` exists. Of every four files, one is then replaced, and one is
# deleted. A request to a node that is down is not confirmed, and leaves its file unchecked.
load()
{
    number=0
    while [ -d "$scratch" ] && [ ! -e enough ]; do
        number=$((number + 1))
        writer=writer-$((number % 2 + 1)) file=load-$number.parquet
        if flush_to "$writer" "$file" $((1000 + number % 7 * 30000)); then
            read -r path _ <answer.txt
            case $((number / 2 % 4)) in
            0) ! flush_to "$writer" "$file" 500 || cat answer.txt >>confirmed.txt ;;
            1) "$older" delete --node "$(control_of "$writer")" "$path" >>deleted.txt 2>error.txt || true ;;
            *) cat answer.txt >>confirmed.txt ;;
            esac
        fi
        rm "$file"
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

has_no_deleted_file()
{
    ! hashes "$1" | grep -F -f deleted.txt >kept.txt
}

have_one_id()
{
    for node in $nodes; do
        "$newer" status --json --node "$(control_of "$node")" | grep -o '"cluster_id":"[0-9a-f]*"' || echo "$node"
    done | sort -u >ids.txt
    [ "$(wc -l <ids.txt)" -eq 1 ]
}

: >confirmed.txt
: >deleted.txt
if [ "${4:-}" = tls ]; then
    make_certificate authority node
    export ARC_CLUSTER_TLS_ENABLED=true ARC_CLUSTER_TLS_CERT_FILE=node.pem ARC_CLUSTER_TLS_KEY_FILE=node.key \
        ARC_CLUSTER_TLS_CA_FILE=authority.ca
fi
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
replace writer-2 "$newer"
if [ $# -ge 3 ]; then
    for replaced in $nodes; do
        replace "$replaced" "$older"
    done
    for replaced in $nodes; do
        replace "$replaced" "$newer"
    done
fi
: >enough
stop "$loader"

awk '{ print $2 "  ./" $1 }' confirmed.txt | LC_ALL=C sort >wanted.txt
for node in $nodes; do
    until_true 60 has_all "$node" || fail "$node lacks confirmed files: $(cat lacking.txt "$node.log")"
    until_true 60 has_no_deleted_file "$node" || fail "$node keeps deleted files: $(cat kept.txt)"
done
[ -s deleted.txt ] || fail "no deletion was confirmed: $(cat error.txt)"
until_true 20 have_one_id || fail "the nodes disagree on the cluster id: $(cat ids.txt)"
echo "$(wc -l <wanted.txt) confirmed files, $(wc -l <deleted.txt) deletions, $failures failures, $(cat ids.txt)"
finish
