#!/bin/sh
# Tests what real nodes write with --trace: every step of a file, across a kill that truncates the trace.
# usage: test_node_trace.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

has_seen() # has_seen FILE NAME
{
    grep -q "\"name\":\"$2\"" "$1"
}

# Prints the value of KEY in the first trace line with that name.
value_of() # value_of FILE NAME KEY
{
    sed -n "/\"name\":\"$2\"/{s/.*\"$3\":\"\\{0,1\\}\\([^\",}]*\\).*/\\1/p;q;}" "$1"
}

since=$(date +%s)
start writer --role writer --trace writer.jsonl
writer=$control writer_pid=$pid seed=$peers
start reader --role reader --seeds "$seed" --trace reader.jsonl
reader_pid=$pid
until_true 20 "$program" status --node "$control" || fail "the reader is not ready: $(cat reader.log)"

# ---- A file, from its flush to its copy ----
echo content >a.parquet
run flush --node "$writer" --database db --measurement cpu a.parquet
expect 0 '' flush
until_true 20 has_seen reader.jsonl pull-end || fail "the trace of the reader has no copy: $(cat reader.jsonl)"
until_true 20 has_seen writer.jsonl register-done || fail "the trace of the writer has no flush: $(cat writer.jsonl)"
for name in started ready registered announced pull-begin attempt dial ack fetch-end published; do
    has_seen reader.jsonl "$name" || fail "the reader does not tell of '$name'"
done
for key in path sha256 value stamp_unix_ns; do
    [ "$(value_of writer.jsonl registered $key)" = "$(value_of reader.jsonl registered $key)" ] ||
        fail "the nodes tell of another $key of the registration"
done
# All nodes use wall-clock times.
now=$(date +%s)
for at in "$(value_of writer.jsonl flush-queued time_ns)" "$(value_of reader.jsonl registered stamp_unix_ns)" \
    "$(value_of reader.jsonl published time_ns)"; do
    at=${at%?????????}
    if [ "$at" -lt "$since" ] || [ "$at" -gt "$now" ]; then fail "$at is not between $since and $now"; fi
done
[ "$(value_of writer.jsonl flush-queued time_ns)" -le "$(value_of reader.jsonl published time_ns)" ] ||
    fail "the copy was there before the file"

# ---- A trace file has one writer, and an unwritable one does not stop a running node ----
run node --data other --bootstrap --listen 127.0.0.1:0 --trace reader.jsonl
expect 2 '--trace reader.jsonl: another process is writing to it' "a trace of two nodes"
run node --data other --bootstrap --listen 127.0.0.1:0 --trace reader.jsonl/other.jsonl
expect 2 '--trace reader.jsonl/other.jsonl: Not a directory' "a file in place of the trace's folder"

# ---- A restarted node appends after a line that a kill truncated ----
kill -KILL "$reader_pid"
stop "$reader_pid"
printf '{"time_ns":17982465200000' >>reader.jsonl
start reader --role reader --seeds "$seed" --trace reader.jsonl
kill -TERM "$pid"
stop "$pid"
[ "$(grep -c '"mark":"process".*"node":"reader","text":"reader"' reader.jsonl)" -eq 2 ] || fail "not two lives"
tail -n 1 reader.jsonl | grep -q '"name":"stopped"' || fail "a stop in order is not the last line: $(tail -n 2 reader.jsonl)"
[ "$(grep -vc '^{"time_ns":[0-9]*,"\(name\|mark\)":.*}$' reader.jsonl)" -eq 1 ] || fail "more than one line is torn"

# ---- A full disk is reported once, and the node keeps running ----
if [ -c /dev/full ]; then
    start full --role writer --trace /dev/full
    until_true 20 "$program" status --node "$control" || fail "not ready without room for the trace: $(cat full.log)"
    until_true 5 grep -q 'trace /dev/full: No space left on device; lines will be missing' full.log ||
        fail "a full disk is not told: $(cat full.log)"
    sleep 1.2
    [ "$(grep -c 'trace /dev/full' full.log)" -eq 1 ] || fail "a full disk is told more than once"
fi
kill -TERM "$writer_pid"
! grep -r hidden-secret ./*.jsonl || fail "the secret is in a trace"
finish
