#!/bin/sh
# `replisim flush` checks its arguments before it sends anything, waits for a node that is starting, and needs the size
# of a file on the disk once. `replisim delete` frees a full volume.
# usage: test_flush.sh PROGRAM SOURCES
set -eu
if [ "${REPLISIM_TEST_MOUNTS:-}" = '' ] && unshare -rm true 2>/dev/null; then
    REPLISIM_TEST_MOUNTS=private exec unshare -rm sh "$0" "$@"
fi
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

nodes=writer
start writer --role writer --config shutdown_timeout=0
note_node
until_true "$hang_s" "$program" status --node "$control" || fail "the writer is not ready: $(cat writer.log)"
echo rows >good.parquet

# refuses PATTERN ARGUMENT...
refuses()
{
    pattern=$1
    shift
    run flush --node "$control" good.parquet "$@"
    expect 2 "$pattern" "flush $*"
    [ ! -s out.txt ] || fail "a file was sent before $* was checked"
}
latin_1=$(printf 'gr\366\337e.parquet')
touch 12:30.parquet _tmp.parquet notes.txt "$latin_1"
mkfifo pipe.parquet
mkdir folder.parquet
refuses 'pipe.parquet: is not a regular file' pipe.parquet
refuses 'folder.parquet: is not a regular file' folder.parquet
refuses 'absent.parquet: No such file' absent.parquet
refuses '12:30.parquet: .* colon' 12:30.parquet
refuses '_tmp.parquet: .* underscore' _tmp.parquet
refuses 'notes.txt: .* ends in .parquet' notes.txt
refuses 'not valid UTF-8' "$latin_1"
refuses '--database: .* slash' --database a/b
refuses '--database: the name is empty' --database ''
refuses '--measurement: .* dot' --measurement ..
refuses '--measurement: .* 255 bytes' --measurement "$(printf '%0256d' 0)"
refuses '--node: .* not an address' --node writer

# ---- Unusual names that the manifest can hold come back unchanged ----
unusual=$(printf 'a "b" \\ %%41?#<\t\177\342\200\250\357\277\275\360\237\230\200.parquet')
echo rows >"$unusual"
run flush --node "$control" "$unusual"
expect 0 '' "an unusual name"
run delete --node "$control" "$(sed 's/  [0-9a-f]*  [0-9]*$//' out.txt)"
expect 0 '' "the deletion of an unusual name"

# ---- The client starts before the node ----
kill -KILL "$pid"
stop "$pid"
if [ -n "${REPLISIM_TEST_MOUNTS:-}" ] && mount -t tmpfs -o size=4m none writer/files; then
    trap 'kill -KILL $pids 2>/dev/null; umount -l writer/files; rm -rf "$scratch"' EXIT
    is_small=true
fi
head -c 3900000 /dev/zero >large.parquet
"$program" flush --node "$control" large.parquet >large.txt 2>&1 &
client=$!
start_again writer
wait "$client" || fail "a file that fits is not flushed to a starting node: $(cat large.txt)"

# ---- A full volume ----
if [ -n "${is_small:-}" ]; then
    run flush --node "$control" --measurement more large.parquet
    expect 3 'no space left' "a file that does not fit"
    [ -z "$(ls writer/files/.replisim/staging)" ] || fail "a refused body stays on the disk"
    cat /dev/zero >writer/files/filler 2>/dev/null || true
    read -r path _ <large.txt
    run delete --node "$control" "$path"
    expect 0 '' "a deletion on a full volume"
    until_true "$hang_s" test ! -e "writer/files/$path" || fail "the deleted file stays"
    run flush --node "$control" good.parquet
    expect 0 '' "a flush into the freed space"
fi
finish
