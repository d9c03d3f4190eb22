#!/bin/sh
# Three real nodes rotate their secret in three rollouts (docs/reference/node.md). After each restart, a file is flushed to that
# node, and must reach all nodes.
# usage: secret_change.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
nodes="writer-1 writer-2 writer-3"
old=hidden-old new=hidden-new
file_count=0

control_of()
{
    cut -d ' ' -f 3 "$1.where"
}

# use SECRET [SECOND]: sets the secrets for processes started from now on. The second is in a file, which may be empty.
use()
{
    export ARC_CLUSTER_SHARED_SECRET="$1" ARC_CLUSTER_SECOND_SHARED_SECRET_FILE=second.txt
    echo "${2-}" >second.txt
}

# flush_with SECRET NODE
flush_with()
{
    echo "file $file_count" >"$file_count.parquet"
    ARC_CLUSTER_SHARED_SECRET=$1 "$program" flush --node "$(control_of "$2")" "$file_count.parquet" >out.txt 2>err.txt
}

all_have_all()
{
    for each in $nodes; do
        [ "$(hashes "$each" | wc -l)" -eq "$file_count" ] || return 1
    done
}

restart()
{
    kill -TERM "$(cat "$1.pid")"
    stop "$(cat "$1.pid")"
    start_again "$1"
    await_start
}

# roll CLIENT: restarts all nodes, one at a time. Flushes are signed with the secret CLIENT.
roll()
{
    for rolled in $nodes; do
        restart "$rolled"
        until_true 30 "$program" status --node "$(control_of "$rolled")" || fail "$rolled does not become ready"
        expect_voters 3 "$(control_of "$rolled")"
        flush_with "$1" "$rolled" || fail "$rolled takes no file: $(cat err.txt)"
        file_count=$((file_count + 1))
        until_true 30 all_have_all || fail "the file of $rolled does not reach all"
        [ "$failures" -eq 0 ] || exit 1
    done
}

use "$old"
start writer-1 --role writer
note_node
first=$peers
for other in writer-2 writer-3; do
    start "$other" --role writer --seeds "$first"
    note_node
done
expect_voters 3 "$(control_of writer-1)"
! flush_with "$new" writer-1 || fail "the new secret is accepted before anybody has it"

use "$old" "$new"
roll "$new"
use "$new" "$old"
roll "$old"
use "$new"
roll "$new"
! grep -h -e 'failed to authenticate' -e 'authentication failed' ./*.lives ./*.log || fail "nodes refused each other"

# ---- The old secret is refused ----
! flush_with "$old" writer-1 || fail "the old secret still gives files"
grep -q 'not signed with the secret' err.txt || fail "the old secret: $(cat err.txt)"
use "$old" "$new"
restart writer-3
until_true 30 grep -q 'failed to authenticate with the shared secret' writer-1.log writer-2.log || fail "consensus takes the old secret"
! "$program" status --node "$(control_of writer-3)" >out.txt 2>&1 || fail "a node with the old secret is ready"

! grep -r -e "$old" -e "$new" ./*.log ./*.lives || fail "a secret is in a log"
finish
