#!/bin/sh
# A signed flush or deletion takes effect once in a real cluster: at any writer, after a kill, and without a leader.
# usage: signed_requests.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

nodes='writer-1 writer-2 reader'
folder=db/cpu/2026/04/11/16
snapshots=raft_snapshot_threshold=8

control_of()
{
    cut -d ' ' -f 3 "$1.where"
}

# sign NAME COMMAND FILE BODY: saves the whole HTTP request as NAME.http.
sign()
{
    perl -MDigest::SHA=sha256,sha256_hex,hmac_sha256_hex -e '
        my ($name, $target, $body) = @ARGV;
        my ($time, $nonce, $hash) = (time, substr(sha256_hex($name), 0, 32), sha256_hex($body));
        my $signed = join "", map { length($_) . ":$_" }
            "replisim control", "POST", $target, length($body) . " $time", $hash, $nonce, "arc-cluster";
        my $mac = hmac_sha256_hex(sha256($signed), $ENV{ARC_CLUSTER_SHARED_SECRET});
        print "POST $target HTTP/1.1\r\nContent-Length: ", length($body),
            "\r\nAuthorization: Replisim $time $nonce $hash $mac\r\n\r\n$body";
    ' "$1" "/$2/$folder/$3.parquet" "$4" >"$1.http"
}

# send NAME NODE STATUS: the node must answer the saved request with this status.
send()
{
    perl -MIO::Socket -e '
        my $node = IO::Socket::INET->new($ARGV[0]) or die "cannot connect";
        local $/;
        print $node scalar <STDIN>;
        print scalar <$node>;
    ' "$(control_of "$2")" <"$1.http" >"$1.response"
    grep -q "^HTTP/1.1 $3 " "$1.response" || fail "$1 at $2 does not get $3: $(cat "$1.response")"
}

# all_hold FILE BODY: an empty body means that no node has the file.
all_hold()
{
    for holder in $nodes; do
        [ "$(cat "$holder/files/$folder/$1.parquet" 2>/dev/null)" = "$2" ] || return 1
    done
}
expect_everywhere()
{
    until_true 40 all_hold "$@" || fail "$1 is not '$2' on all nodes: $(grep -r '' ./*/files/"$folder/$1.parquet")"
}

kill_node()
{
    kill -KILL "$(cat "$1.pid")"
    stop "$(cat "$1.pid")"
}

start writer-1 --role writer --config "$snapshots"
note_node
seed=$peers
for node in writer-2 reader; do
    start "$node" --role "${node%-*}" --seeds "$seed" --config "$snapshots"
    note_node
done
expect_voters 3 "$(control_of writer-1)"
until_true 20 "$program" status --node "$(control_of writer-2)" || fail "writer-2 is not ready"

# ---- Another writer recognizes the request, and distinguishes it from a new one with the same bytes ----
sign first flush a one
sign second flush a two
sign first-anew flush a one
send first writer-1 200
send second writer-1 200
send first writer-2 409
expect_everywhere a two
send first-anew writer-2 200
expect_everywhere a one

# ---- Neither a flush nor a deletion undoes what came after it ----
sign deletion delete a ''
sign too-early delete b ''
sign third flush a three
sign b flush b one
send deletion writer-1 200
send second writer-2 409
send too-early writer-1 404
send third writer-1 200
send b writer-1 200
send deletion writer-2 409
send too-early writer-2 409
expect_everywhere a three
expect_everywhere b one

# ---- The commands ----
echo rows >c.parquet
run flush --node "$(control_of writer-2)" c.parquet
[ ! -s err.txt ] || fail "a new file is reported: $(cat err.txt)"
read -r path _ <out.txt
# A flush is acknowledged before it is registered.
until_true 40 test -e "writer-1/files/$path" || fail "writer-1 does not get $path"
run flush --node "$(control_of writer-1)" c.parquet
if grep -q "^$path  " out.txt; then # unless the hour has just ended
    expect 0 "c.parquet replaced the earlier file at $path" "a name that is used again"
fi
run delete --node "$(control_of reader)" "$path"
expect 3 'this node is a reader' "a deletion at a reader"
run delete --node "$(control_of writer-2)" "$path" /etc/passwd.parquet
expect 2 'is not a valid path' "an absolute path"
run delete --node "$(control_of writer-2)" "$folder/none.parquet" "$path"
expect 1 'none.parquet: the path is not in the manifest' "an unknown path"
[ "$(cat out.txt)" = "$path" ] || fail "delete prints: $(cat out.txt)"

# ---- writer-2 misses two versions of a file and two deletions ----
kill_node writer-2
sign old flush d old
sign new flush d new
sign gone flush e gone
send old writer-1 200
send new writer-1 200
send gone writer-1 200
run delete --node "$(control_of writer-1)" "$folder/b.parquet" "$folder/e.parquet"
expect 0 '' "deletions while a node is down"
until_true 20 grep -qx new "reader/files/$folder/d.parquet" || fail "the reader lacks the new version"
kill_node writer-1
kill_node reader

# ---- In isolation, writer-2 accepts requests that are new to it, and overwrites nothing ----
start_again writer-2 --config "$snapshots"
await_start
"$program" delete --node "$(control_of writer-2)" "$folder/a.parquet" 2>alone.txt &
client=$!
sign alone flush f alone
send old writer-2 200
send gone writer-2 200
send alone writer-2 200
send first writer-2 '\(409\|503\)'
! wait "$client" || fail "a deletion succeeds without a leader"
grep -q 'has no leader' alone.txt || fail "the missing leader is not named: $(cat alone.txt)"

# ---- The replayed requests are dropped when the cluster is back, even after a kill ----
kill_node writer-2
for node in $nodes; do
    start_again "$node" --config "$snapshots"
    await_start
done
expect_everywhere f alone
expect_everywhere d new
expect_everywhere e ''
expect_everywhere b ''
expect_everywhere a three
for request in alone first deletion; do
    send "$request" writer-1 409
done
finish
