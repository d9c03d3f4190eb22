#!/bin/sh
# Real nodes recover from a restored volume, and from a lost majority (docs/reference/node.md).
# usage: test_node_force.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
nodes='writer-1 writer-2 reader-1'

control_of()
{
    cut -d ' ' -f 3 "$1.where"
}
crash()
{
    kill -KILL "$(cat "$1.pid")"
    stop "$(cat "$1.pid")"
}
revive()
{
    start_again "$@"
    await_start
}
is_complete()
{
    "$program" status --node "$(control_of "$1")" >status.txt && grep -q "files  *$2, of which 0 are" status.txt
}
# expect_files COUNT NAME...: checks that these nodes are ready and have COUNT files.
expect_files()
{
    count=$1
    shift
    for one in "$@"; do
        until_true 30 is_complete "$one" "$count" || fail "$one lacks $count files: $(cat status.txt "$one.log")"
    done
}
flush_one()
{
    echo "$2" >"$2.parquet"
    run flush --node "$(control_of "$1")" "$2.parquet"
    expect 0 '' "flush of $2"
}
status_says()
{
    "$program" status --node "$(control_of "$1")" | grep -q -- "$2"
}

# ---- Cases in which --force-new-cluster is refused ----
run node --data nothing --listen 127.0.0.1:0 --force-new-cluster
expect 2 'nothing/raft: this node has no log' "an empty folder"
[ ! -e nothing ] || fail "a refused start leaves a folder"
run node --data nothing --force-new-cluster --release arc
expect 2 'this release cannot force' "an older release"
run node --data nothing --generation 3
expect 2 'needs --force-new-cluster' "a generation alone"
run node --data nothing --force-new-cluster --generation 11
expect 2 'generation' "a generation beyond the last"

# ---- A volume is restored from a snapshot that is several restarts old ----
start writer-1 --role writer
note_node
seed=$peers
start writer-2 --role writer --seeds "$seed"
note_node
start reader-1 --role reader --seeds "$seed"
note_node
flush_one writer-1 first
expect_files 1 writer-1 writer-2 reader-1
crash reader-1
cp -a reader-1 snapshot
revive reader-1
flush_one writer-1 second
expect_files 2 reader-1 writer-2
crash reader-1
revive reader-1
expect_files 2 reader-1
crash reader-1
rm -r reader-1
mv snapshot reader-1
revive reader-1
expect_files 2 reader-1

# ---- The majority is lost: one disk permanently, and one that will come back with a longer log ----
expect_voters 3 "$(control_of writer-1)"
crash writer-2
flush_one writer-1 third
expect_files 3 writer-1 reader-1
crash writer-1
crash reader-1
rm -r reader-1
revive reader-1
status_says reader-1 'knows no leader' || fail "an empty node has a leader"
! status_says reader-1 force || fail "status advises to force a node without a log"
crash reader-1
run node --data reader-1 --listen 127.0.0.1:0 --force-new-cluster
expect 2 'this node has no log' "a node that never was a member"
revive writer-2
until_true 10 status_says writer-2 'generation 1, ends in term [1-9][0-9]* at entry [1-9]' || fail "status hides the log"
status_says writer-2 'force-new-cluster$' || fail "status names no next step"
"$program" status --node "$(control_of writer-2)" | tr -d '\n' | grep -q 'secret.*reaches.*they run.*only if.*force' ||
    fail "status does not name the likelier causes first"
crash writer-2

revive writer-2 --force-new-cluster
expect_files 2 writer-2
grep -q 'forced a new cluster, generation 2' writer-2.log || fail "the log does not tell: $(cat writer-2.log)"
revive reader-1
revive writer-1
expect_files 3 writer-2 writer-1 reader-1
expect_voters 3 "$(control_of writer-2)"

# ---- The option stays in the Kubernetes manifest ----
crash writer-1
revive writer-1 --force-new-cluster
grep -q 'is ignored.*--generation 3' writer-1.log || fail "forced twice: $(cat writer-1.log)"
flush_one writer-1 fourth
expect_files 4 writer-1 writer-2 reader-1

# ---- The majority is lost again ----
for node in $nodes; do
    crash "$node"
done
revive writer-1
until_true 10 status_says writer-1 'force-new-cluster --generation 3$' || fail "status names no next generation"
crash writer-1
mkdir old-log
cp writer-1/raft/0*-* old-log
revive writer-1 --force-new-cluster --generation 3
expect_files 4 writer-1

# ---- A crash after the new snapshot was stored, and before the old log was removed ----
crash writer-1
rm -f writer-1/raft/open-* writer-1/raft/0*-* writer-1/raft/synced
cp old-log/* writer-1/raft
revive writer-1 --force-new-cluster --generation 3
flush_one writer-1 fifth
expect_files 5 writer-1
crash writer-1
revive writer-1
expect_files 5 writer-1
finish
