#!/bin/sh
# Real nodes hash file bodies off the event loop (docs/reference/node.md): when they recover, flush, pull and scrub. The nodes run
# HELD_PROGRAM, which aborts if they do not, and whose hashing this test can hold up (held_hash.c).
# usage: hashing.sh PROGRAM SOURCES HELD_PROGRAM
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
held_program=$3

# start_held NAME ARGUMENT...
start_held()
{
    launch "$1" "$held_program" node --listen 127.0.0.1:0 --config "node_id=$1" --config shutdown_timeout=0 --data "$@"
    await_start
}

hold()
{
    rm -f held
    : >hold
}

# expect_answer_while_held NAME CONTROL
expect_answer_while_held()
{
    until_true 30 test -e held || fail "$1 hashes nothing: $(cat "$1.log")"
    run status --json --node "$2"
    grep -q '"manifest"' out.txt || fail "$1 does not answer while it hashes: $(cat err.txt)"
}

is_staging()
{
    [ -n "$(ls "$1/files/.replisim/staging")" ]
}

# damage FILE: changes a byte in the middle, and keeps size and modification time.
damage()
{
    touch -r "$1" time
    printf X | dd of="$1" bs=1 seek=500000 conv=notrunc 2>/dev/null
    touch -r time "$1"
}

# The writer registers a file that it finds at its start.
found=default/cpu/2026/04/11/16/found.parquet
mkdir -p "writer/files/${found%/*}"
seq 1 150000 >"writer/files/$found"
start_held writer --role writer --bootstrap
writer=$control seed=$peers
until_true 30 has_one_file "$writer" || fail "the writer does not register its file: $(cat writer.log)"

# A flush is not published before it is hashed.
seq 2 150000 >flushed.parquet
hold
"$program" flush --node "$writer" --measurement cpu flushed.parquet >flushed.txt &
flush_pid=$!
expect_answer_while_held writer "$writer"
[ "$(hashes writer | wc -l)" -eq 1 ] || fail "the flush is published before it is hashed"
rm hold
wait "$flush_pid" || fail "the flush fails: $(cat writer.log)"

# Nor is a pull. A damaged body is never published.
damage "writer/files/$found"
hold
start_held reader --role reader --seeds "$seed" --config scrub_interval=1 --config replication_retry_max_attempts=1
expect_answer_while_held reader "$control"
[ -z "$(hashes reader)" ] || fail "a pull is published before it is hashed"
rm hold
until_true 30 grep -q "gave up fetching $found" reader.log || fail "the damage is not found: $(cat reader.log)"
[ ! -e "reader/files/$found" ] || fail "a damaged body is published"

# The scrub finds damage at rest.
read -r file _ <flushed.txt
until_true 30 test -e "reader/files/$file" || fail "the reader does not get the flushed file: $(cat reader.log)"
damage "reader/files/$file"
until_true 30 cmp flushed.parquet "reader/files/$file" || fail "the reader does not repair its copy: $(cat reader.log)"

# A node that is stopped in the middle of a hash ends gracefully, and publishes nothing.
hold
start_held stopped --role reader --seeds "$seed"
until_true 30 has_voters 3 "$writer" || fail "the third node does not join: $(cat stopped.log)"
until_true 30 is_staging stopped || fail "the third node fetches nothing"
kill -TERM "$pid"
until_true 30 grep -q 'stopping' stopped.log || fail "the third node does not stop: $(cat stopped.log)"
rm hold
stop "$pid"
[ "$code" -eq 0 ] || fail "the third node stops with $code: $(cat stopped.log)"
[ -z "$(hashes stopped)" ] || fail "a cancelled pull is published"

finish
