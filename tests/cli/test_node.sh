#!/bin/sh
# Three real processes on loopback replicate Parquet files, driven by the public commands.
# usage: test_node.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

has_all()
{
    [ "$(hashes "$1" | wc -l)" -eq "$count" ]
}

# ---- Three nodes, the first of which forms the cluster ----
start writer --role writer
writer=$control writer_pid=$pid seed=$peers
start reader-1 --role reader --seeds "$seed"
reader=$control reader_pid=$pid
start reader-2 --role reader --seeds "$seed"
reader_2_pid=$pid
until_true 20 "$program" status --node "$writer" || fail "the writer is not ready: $(cat writer.log)"
until_true 20 "$program" status --node "$reader" || fail "a reader is not ready: $(cat reader-1.log)"
perl -MIO::Socket -e '
    $| = 1;
    my $deaf = IO::Socket::INET->new(LocalAddr => "127.0.0.1:0", Proto => "tcp");
    print "127.0.0.1:", $deaf->sockport, "\n";
    sleep 600;
' >deaf.txt &
pids="$pids $!"
until_true 10 test -s deaf.txt || fail "no address is kept free"
deaf=$(cat deaf.txt)
start lonely --role reader --seeds "$deaf"
# start_as_seed NAME SEEDS ARGUMENT...: a node whose first seed is its own address.
start_as_seed()
{
    start "$1" --role reader --seeds "$deaf"
    kill -KILL "$pid"
    stop "$pid"
    own=$1
    others=$2
    shift 2
    launch "$own" "$program" node --data "$own" --role reader --seeds "$peers$others" --config "coordinator_addr=$peers" \
        --config raft_bind_addr=127.0.0.1:0 --config control_addr=127.0.0.1:0 "$@"
    await_start
}
start_as_seed alone ''
start_as_seed renamed ",$deaf" --config advertise_addr=renamed.invalid:9100

# ---- The log shows how a node joined the cluster ----
# logs NAME TEXT
logs()
{
    grep -q "\"text\":\"$2" "$1.log"
}
until_true 10 logs writer 'this node leads the cluster"' || fail "the leader is silent: $(cat writer.log)"
for text in 'member of the cluster"' 'writer leads the cluster"' 'ready"'; do
    until_true 10 logs reader-1 "$text" || fail "the log of a reader lacks $text: $(cat reader-1.log)"
    [ "$(grep -c "\"text\":\"$text" reader-1.log)" -eq 1 ] || fail "$text is told again: $(cat reader-1.log)"
done

# ---- Files of the writer are on all three, byte for byte ----
set -- "$sources"/tests/data/parquet/*.parquet
count=$#
run flush --node "$writer" --database db --measurement cpu "$@"
expect 0 '' flush
[ "$(wc -l <out.txt)" -eq "$count" ] || fail "flush told of other files: $(cat out.txt)"
for file in "$@"; do
    grep -q "/$(basename "$file")  $(sha256sum "$file" | cut -d ' ' -f 1)  $(wc -c <"$file")\$" out.txt ||
        fail "$(basename "$file") is not told: $(cat out.txt)"
done
awk '{ print $2 "  ./" $1 }' out.txt | LC_ALL=C sort -k 2 >flushed.txt
for name in writer reader-1 reader-2; do
    until_true 20 has_all "$name" || fail "$name has $(hashes "$name" | wc -l) of $count files: $(cat "$name.log")"
    hashes "$name" | cmp -s - flushed.txt || fail "$name has other bytes: $(hashes "$name")"
done
run status --node "$reader"
expect 0 '' status
grep -q "^READY *reader-1 of arc-cluster, reader" out.txt || fail "status: $(cat out.txt)"
grep -q "files *$count, of which 0 are missing here" out.txt || fail "status: $(cat out.txt)"
grep -q "writer (writer) at $seed, healthy\$" out.txt || fail "the writer is no peer: $(cat out.txt)"
run status --node "$reader" --json
grep -q "\"copies\":$count," out.txt || fail "the lag is not told: $(cat out.txt)"

# ---- Invalid files are reported, and two files never get the same path ----
mkdir host-1 host-2
cp "$1" host-1/part-0.parquet
cp "$2" host-2/part-0.parquet
cp "$1" notes.txt
run flush --node "$writer" "$1" host-1/part-0.parquet host-2/part-0.parquet
expect 2 'host-1/part-0.parquet and host-2/part-0.parquet would get the same path' "two files of one name"
[ ! -s out.txt ] || fail "a file was sent before the names were compared: $(cat out.txt)"
run flush --node "$writer" notes.txt
expect 2 'notes.txt: expected database/measurement/.*/name.parquet' "a name without .parquet"
run flush --node "$writer" --measurement "$(printf '%03000d' 0)" "$1"
expect 2 'the path is too long' "a long path"
perl -MIO::Socket -e '
    $| = 1;
    my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1:0", Listen => 1);
    print $listener->sockport, "\n";
    my $peer = $listener->accept;
    while (<$peer>) { last if /^\r$/ }
    print $peer "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 400 Bad Request\r\n\r\n{\"error\":\"of no use\"}\n";
' >port.txt &
until_true 10 test -s port.txt || fail "nobody listens"
run flush --node "127.0.0.1:$(cat port.txt)" "$1"
expect 3 'of no use' "a refusal right behind 100 Continue"

# ---- A flush needs the secret ----
export ARC_CLUSTER_SHARED_SECRET=another
run flush --node "$writer" "$1"
expect 3 'not signed with the secret of this cluster' "another secret"
unset ARC_CLUSTER_SHARED_SECRET
run flush --node "$writer" "$1"
expect 2 'secret is missing' "no secret"
run node --data without --listen 127.0.0.1:0
expect 2 'shared_secret is empty' "a node without a secret"
export ARC_CLUSTER_SHARED_SECRET="$test_secret"
run node --data without --listen 127.0.0.1:0 --config enabled=false
expect 2 'clustering is off .enabled.: a node cannot run standalone' "a node without a cluster"
run node --data without --listen 127.0.0.1:0
expect 2 'has no cluster: join one with --seeds .*, or form one with --bootstrap' "a node that knows nobody"
run node --data without --bootstrap --config coordinator_addr=nonsense
expect 2 'coordinator_addr: nonsense is not an address' "a wrong address"
run node --data without --bootstrap --listen "$seed"
expect 3 "^replisim node: cannot listen at $seed: address already in use\$" "an address that is taken"
run node --data writer --listen 127.0.0.1:0
expect 3 'another process uses this folder' "a folder that is taken"
unset ARC_CLUSTER_SHARED_SECRET
run node --config shared_secret=hidden-secret
expect 2 'give a secret in a file' "a secret among the arguments"
run node --config second_shared_secret=hidden-secret
expect 2 'give a secret in a file or in ARC_CLUSTER_SECOND_SHARED_SECRET' "a second secret among the arguments"
echo "$test_secret" >secret.txt
printf '[cluster]\nshared_secret_file = "secret.txt"\n' >arc.toml
run flush --node "$writer" --config arc.toml --measurement more "$1" "$1"
expect 0 '' "a secret in a file, and a file that is named twice"
run flush --node "$reader" --config arc.toml "$1"
expect 3 'send the file to a writer' "a file for a reader"
count=$((count + 1))
until_true 20 has_all reader-2 || fail "the last file does not arrive"

# ---- Stop, and restart on the same data. Two simultaneous signals count as one stop request ----
export ARC_CLUSTER_SHARED_SECRET="$test_secret"
kill -STOP "$reader_pid"
kill -TERM "$reader_pid"
kill -INT "$reader_pid"
kill -CONT "$reader_pid"
stop "$reader_pid"
[ "$code" -eq 0 ] || fail "a stop in order ends with $code: $(cat reader-1.log)"
run status --node "$reader"
expect 3 'refused' "a node that is gone"
start reader-1 --role reader --seeds "$seed"
until_true 20 "$program" status --node "$control" || fail "not ready after a restart: $(cat reader-1.log)"
has_all reader-1 || fail "files went with the restart"

# ---- A node that finds no cluster logs why ----
until_true 10 logs lonely "not yet a member of the cluster: $deaf: connection refused\"" ||
    fail "a wrong seed is not told: $(cat lonely.log)"
until_true 10 logs renamed "not yet a member of the cluster: $deaf: connection refused\"" ||
    fail "a node blames itself: $(cat renamed.log)"
until_true 10 logs alone "not yet a member of the cluster: [0-9.:]*: is this node itself" ||
    fail "a node that is its only seed does not say so: $(cat alone.log)"

# ---- A second stop request immediately ends a node that is still handing over a file ----
kill -STOP "$pid" "$reader_2_pid"
run flush --node "$writer" --measurement last "$1"
expect 0 '' "a file that nobody fetches"
kill -TERM "$writer_pid"
sleep 1.2
kill -TERM "$writer_pid"
stop "$writer_pid"
[ "$code" -eq 3 ] || fail "a stop at once ends with $code: $(cat writer.log)"
logs writer 'second signal: stopping immediately' || fail "a stop at once is not told: $(cat writer.log)"
! grep -r hidden-secret ./*.log || fail "the secret is in a log"
finish
