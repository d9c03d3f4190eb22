#!/bin/sh
# A second real process joins with the name of the leader (docs/reference/node.md). Both stay members, and the files of each reach
# all. usage: shared_name.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

have_files()
{
    for node in writer second reader; do
        [ "$(hashes "$node" | wc -l)" -eq "$1" ] || return 1
    done
}

start writer --role writer
first=$control first_pid=$pid seed=$peers
start reader --role reader --seeds "$seed"
reader=$control
until_true 20 "$program" status --node "$reader" || fail "the reader is not ready: $(cat reader.log)"
start second --role writer --seeds "$seed" --config node_id=writer
second=$control
until_true 20 "$program" status --node "$second" || fail "the second process is not ready: $(cat second.log)"

grep -q "another process has joined with this node's name; continuing with alias writer~" writer.log ||
    fail "the log does not name the alias: $(cat writer.log)"
run status --node "$first"
grep -Eq '^  alias    writer~[0-9a-f]{8}: ' out.txt || fail "the status has no alias: $(cat out.txt)"
run status --json --node "$second"
! grep -q '"alias"' out.txt || fail "the second process has an alias: $(cat out.txt)"

echo one >one.parquet
echo two >two.parquet
run flush --node "$first" --measurement cpu one.parquet
expect 0 '' "flush to the first process"
run flush --node "$second" --measurement cpu two.parquet
expect 0 '' "flush to the second process"
until_true 20 have_files 2 || fail "the files do not reach all: $(cat writer.log second.log reader.log)"

kill -TERM "$first_pid"
stop "$first_pid"
[ "$code" -eq 0 ] || fail "the first process stops with $code"
run status --node "$reader"
grep -q ' writer (writer) at .*, healthy' out.txt || fail "the second process is not listed: $(cat out.txt)"
finish
