#!/bin/sh
# Tests real nodes on loopback in a faulty environment: a wiped disk, a certificate from another CA, clock skew, and a
# full disk.
# usage: node_faults.sh PROGRAM
set -eu
here=$(cd "$(dirname "$0")" && pwd)
set -- "$(realpath "$1")" "$here/../.."
# shellcheck source=tests/cli/lib.sh
. "$here/../cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$here/nodes.sh"

# tells NAME PATTERN: succeeds if the node's log matches PATTERN.
tells()
{
    grep -Eq -- "$2" "$1.log"
}
is_same()
{
    hashes writer >writer.sums
    hashes "$1" | cmp -s writer.sums -
}
# expect_copy NAME CONTROL: checks that the node becomes ready, with the writer's files.
expect_copy()
{
    until_true 20 "$program" status --node "$2" || fail "$1 is not ready: $(cat "$1.log")"
    until_true 10 is_same "$1" || fail "$1 has other files than the writer"
}

# ---- Clocks: timestamps are accepted within 300 s ------------------------------------------------------------------

# start_at SECONDS NAME: starts the node with its clock SECONDS ahead. It avoids the faketime command, which would start
# a second process.
start_at()
{
    launch "$2" env LD_PRELOAD="$faketime" FAKETIME="$1" "$program" node --data "$2" --listen 127.0.0.1:0 \
        --config "node_id=$2" --role reader --seeds "$seed"
    await_start
}
check_clocks()
{
    start_at +299 near
    near=$control
    start_at +302 ahead
    ahead=$control
    start_at -302 behind
    expect_copy near "$near"
    until_true 10 tells writer 'join.* from ahead: its clock is 30[12] s ahead of this one; the limit is 300 s' ||
        fail "the writer does not say why it refuses the node ahead: $(cat writer.log)"
    until_true 10 tells writer 'join.* from behind: its clock is 30[23] s behind this one; the limit is 300 s' ||
        fail "the writer does not say why it refuses the node behind: $(cat writer.log)"
    for name in ahead behind; do
        tells "$name" 'join refused by the seed' || fail "$name does not say that it is refused: $(cat "$name.log")"
        [ -z "$(hashes "$name")" ] || fail "$name got files"
    done
    ! "$program" status --node "$ahead" >out.txt || fail "a node that nobody lets in is ready: $(cat out.txt)"
}

# ---- Certificate authorities ----------------------------------------------------------------------------------------

# start_tls AUTHORITY NAME ARGUMENT...
start_tls()
{
    make_certificate "$1" "$2"
    authority=$1
    shift
    start "$@" --config tls_enabled=true --config "tls_cert_file=$1.pem" --config "tls_key_file=$1.key" \
        --config "tls_ca_file=$authority.ca"
}
check_authorities()
{
    start_tls ours safe-writer --role writer
    first=$control tls_seed=$peers
    start_tls ours safe-reader --role reader --seeds "$tls_seed"
    second=$control
    start_tls theirs stranger --role reader --seeds "$tls_seed"
    stranger=$control
    until_true 20 "$program" status --node "$second" || fail "no cluster with TLS: $(cat safe-reader.log)"
    until_true 10 tells stranger 'certificate' || fail "the stranger does not say why: $(cat stranger.log)"
    ! "$program" status --node "$stranger" >out.txt || fail "a stranger is ready: $(cat out.txt)"
    "$program" status --node "$first" >out.txt || fail "the writer is not ready any more: $(cat out.txt)"
    ! grep -q stranger out.txt || fail "the stranger was let in: $(cat out.txt)"
}

# ---- An emptied disk --------------------------------------------------------------------------------------------------

# lose NAME PID: kills the process, and deletes its data.
lose()
{
    kill -KILL "$2"
    stop "$2"
    rm -r "$1"
}
check_lost_disk()
{
    expect_voters 3 "$writer"
    lose reader "$reader_pid"
    start reader --role reader --seeds "$seed"
    expect_copy reader "$control"
    run status --json --node "$control"
    grep -Eq '"missing":0[,}].*"lag_seconds":\{"copies":0,.*"refilled":[1-9]' out.txt ||
        fail "old files count as lag: $(cat out.txt)"
}

# ---- A full disk --------------------------------------------------------------------------------------------------------

# Starts a node on a small disk that only it sees, and that disappears with it.
start_on_small_disk()
{
    mkdir small
    # shellcheck disable=SC2016 # the inner shell's
    launch small unshare -rm sh -c 'mount -t tmpfs -o size=64m none small && exec "$@"' sh \
        "$program" node --data small --listen 127.0.0.1:0 --config node_id=small "$@"
    await_start
    small=$control
    disk=/proc/$pid/root$scratch/small
}
flush_large()
{
    run flush --node "$small" --measurement cpu large.parquet
}
check_full_disk()
{
    start_on_small_disk --role writer --bootstrap
    until_true 20 "$program" status --node "$small" || fail "not ready on a small disk: $(cat small.log)"
    head -c 3000000 "$program" >large.parquet
    cat /dev/zero >"$disk/ballast" 2>zero.log || :
    flush_large
    expect 3 'no space' "a file for a full disk"
    [ -z "$(find "$disk/files" -name '*.parquet')" ] || fail "a file that was refused is there"
    rm "$disk/ballast"
    flush_large
    expect 0 '' "a file for a disk that has room again"
    [ "$(find "$disk/files" -name '*.parquet' -exec cmp -s {} large.parquet \; -print | wc -l)" -eq 1 ] ||
        fail "the file is not there, or has other bytes"
}

start writer --role writer
writer=$control seed=$peers
start reader --role reader --seeds "$seed"
reader=$control reader_pid=$pid
start third --role reader --seeds "$seed" # a cluster of two could not replace one that has lost its log
expect_copy third "$control"
"$program" flush --node "$writer" "$sources"/tests/data/parquet/*.parquet >flushed.txt || fail "the writer takes no files"
expect_copy reader "$reader"
check_lost_disk
check_authorities
faketime=$(find /usr/lib /usr/local/lib -name libfaketime.so.1 2>/dev/null | head -n 1)
if [ -n "$faketime" ] && ! is_sanitized; then
    check_clocks
else
    echo "left out: clocks, as there is no libfaketime (Debian: faketime), or a sanitizer is in its place"
fi
if unshare -rm sh -c "mount -t tmpfs none '$scratch'" 2>unshare.log; then
    check_full_disk
else
    echo "left out: a full disk, as nothing can be mounted here: $(cat unshare.log)"
fi
finish
