#!/bin/sh
# Real nodes refuse the data folder of another cluster and the copy of one in use, and accept one that has moved
# (docs/internals/behaviour.md, 17). usage: data_folder.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

# A node is refused after three election timeouts.
quick=raft_election_timeout=400

await_ready()
{
    until_true 30 "$program" status --node "$control" || fail "$name is not ready: $(cat "$name.log")"
}

end()
{
    kill -KILL "$1"
    stop "$1"
}

# try NAME ARGUMENT...: starts a node that is to be refused, without waiting for it.
try()
{
    name=$1
    shift
    launch "$name" timeout -s KILL 60 "$program" node --data "$name" --listen 127.0.0.1:0 --config "$quick" "$@"
    echo "$pid" >"$name.pid"
}

# expect_refused NAME PATTERN
expect_refused()
{
    stop "$(cat "$1.pid")"
    [ "$code" -eq 2 ] || fail "$1 ends with $code: $(cat "$1.log")"
    tail -n 1 "$1.log" | grep -q "$2" || fail "$1 gives other advice: $(tail -n 1 "$1.log")"
    ! grep -Eq '"text":"(ready|member of the cluster|.*leads the cluster)"' "$1.log" || fail "$1 took part: $(cat "$1.log")"
}

has_count()
{
    "$program" status --json --node "$1" | grep -q "\"manifest\":{\"files\":$2,\"index\":[0-9]*,\"missing\":0}"
}

echo old >old.parquet
echo new >new.parquet
start former --role writer
give "$control" old.parquet
end "$pid"
tar -xzf "$sources/tests/data/stored/cluster.tar.gz" --strip-components 1

start writer --role writer --config "$quick"
writer=$control seed=$peers writer_pid=$pid

# This node is a seed that has lost its volume, and has formed a cluster of its own while no member answered.
start lone --role writer
await_ready
end "$pid"
end "$writer_pid"
start lone --role writer --bootstrap --seeds "$seed"
lone_peers=$peers
await_ready
start writer --role writer --config "$quick" --config "coordinator_addr=$seed"
writer=$control writer_pid=$pid

start second --role reader --seeds "$seed" --config "$quick"
second=$control second_pid=$pid
start third --role reader --seeds "$seed" --config "$quick"
third=$control third_pid=$pid
expect_voters 3 "$writer"
await_ready
give "$writer" new.parquet

# Try a sole voter with the leader's name, a folder without a cluster id, and copies of a leader and a follower.
cp -R writer copied-leader
cp -R second copied-follower
try former --config node_id=writer --role writer --bootstrap --seeds "$seed"
try writer-1 --config node_id=writer-1 --role writer --seeds "$seed"
try copied-leader --config node_id=writer --role writer --bootstrap
try copied-follower --config node_id=other --role reader --seeds "$seed"
expect_refused former "refused by $seed: .*belongs to another cluster: check which side"
expect_refused writer-1 "refused by $seed: .*belongs to another cluster: check which side"
expect_refused copied-leader 'is a copy of a running node'
expect_refused copied-follower 'is a copy of a running node'

# A member moves, and its only seed is the former cluster, which runs on its own.
start former --role writer
await_ready
end "$third_pid"
former_pid=$pid former_peers=$peers
mv third moved
start moved --role reader --seeds "$peers" --config "$quick"
third=$control third_pid=$pid
await_ready
grep -q "peer $former_peers: .*data folders of different clusters" moved.log || fail "no warning about the seed: $(cat moved.log)"
end "$former_pid"

run flush --node "$writer" --measurement later new.parquet
expect 0 '' "a flush after the refusals"
for node in "$writer" "$second" "$third"; do
    until_true 30 has_count "$node" 2 || fail "$node has other files: $("$program" status --json --node "$node")"
done

# The lone node warns, and does not evict members that return one by one at new addresses. The first takes no files
# meanwhile.
until_true 30 grep -q "peer $seed: .*different clusters" lone.log || fail "the lone node does not warn: $(cat lone.log)"
end "$writer_pid"
end "$second_pid"
end "$third_pid"
start writer --role writer --seeds "$lone_peers" --config raft_election_timeout=150
timeout 2 "$program" flush --node "$control" --measurement held new.parquet 2>held.txt || true
grep -q 'checking its data folder' held.txt || fail "a node on hold takes a file: $(cat held.txt)"
start second --role reader --seeds "$lone_peers,$peers" --config "$quick"
await_ready

# An error other than corruption must not lead to removing the log.
ln -sf metadata1 former/raft/metadata1
run node --data former --listen 127.0.0.1:0 --config node_id=former
expect 3 'symbolic links.*Keep the folder' "a log that cannot be opened"
finish
