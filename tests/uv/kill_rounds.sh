#!/bin/sh
# Kills a node of three with SIGKILL, again and again, while files are flushed. Nothing that `replisim flush` confirmed may
# be lost, no file may ever be seen unfinished under its final name, and in the end all nodes must have the same files.
#
# usage: kill_rounds.sh PROGRAM [ROUNDS [FILES [SEED]]]
#
# SEED picks the victim and the time of each kill, often while the last victim is still starting. FILES are spread over
# all rounds. A run that fails keeps its folder.
set -eu
LC_ALL=C
export LC_ALL
rounds=${2:-100}
files=${3:-2000}
seed=${4:-1}
here=$(cd "$(dirname "$0")" && pwd)
set -- "$(realpath "$1")" "$here/../.."
# shellcheck source=tests/cli/lib.sh
. "$here/../cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$here/nodes.sh"
nodes="writer reader-1 reader-2"
began_s=$(date +%s)

# ---- Files: their sizes go from one to many pieces of a transfer --------------------------------------------------

make_files()
{
    mkdir made
    number=0
    while [ "$number" -lt "$files" ]; do
        size=$((number * 7919 % 60000))
        [ $((number % 25)) -ne 7 ] || size=$((size * 50))
        file=$(printf 'made/f%05d.parquet' "$number")
        { echo "$seed $number" && head -c "$size" "$program"; } >"$file"
        number=$((number + 1))
    done
    (cd made && sha256sum ./*) >made.txt
}

# Reads sha256sum lines. Prints them and fails if they do not match the generated files.
are_whole()
{
    awk '{ parts = split($2, part, "/") }
        FNR == NR { sum[part[parts]] = $1; next }
        sum[part[parts]] != $1 { print; wrong = 1 }
        END { exit wrong }' made.txt -
}

# Verifies each file soon after it appears, until the file `watching` is removed.
watch()
{
    touch -d '1 hour ago' mark
    while [ -e watching ]; do
        touch next_mark
        for node in $nodes; do
            [ ! -d "$node/files" ] || find "$node/files" -name '*.parquet' -type f -cnewer mark -print0
        done | xargs -0 -r sha256sum | are_whole >>unfinished.txt || :
        mv next_mark mark
        sleep 0.1
    done
}

# ---- Nodes -------------------------------------------------------------------------------------------------------------

# A node that exits by itself has failed, unless another process took its port while it was down.
check_lives()
{
    for node in $nodes; do
        if ! kill -0 "$(cat "$node.pid")" 2>/dev/null; then
            stop "$(cat "$node.pid")"
            grep -q 'address already in use' "$node.log" || fail "round $round: $node ended with $code: $(tail -n 3 "$node.log")"
            start_again "$node"
        fi
    done
}

kill_node()
{
    victim_pid=$(cat "$1.pid")
    kill -KILL "$victim_pid" 2>/dev/null || :
    stop "$victim_pid"
    hashes "$1" | are_whole >wrong.txt || fail "round $round: killed, $1 has unfinished files: $(cat wrong.txt)"
}

# ---- Rounds ---------------------------------------------------------------------------------------------------------

# flush_all FILE...: retries until each file is confirmed. `flush` sends them in order, and stops at the first failure.
flush_all()
{
    tries=600
    while [ $# -gt 0 ] && [ "$tries" -gt 0 ]; do
        tries=$((tries - 1))
        "$program" flush --node "$writer" --measurement cpu "$@" >batch.txt 2>>flush.log || sleep 0.1
        cat batch.txt >>confirmed.txt
        shift "$(wc -l <batch.txt)"
    done
    [ $# -eq 0 ]
}

# draw BELOW: sets $drawn.
draw()
{
    seed=$(((seed * 1103515245 + 12345) % 2147483648))
    drawn=$((seed / 65536 % $1))
}

# Most kills come early: while files are being stored and fetched, and while the last victim starts.
run_round()
{
    first=$((files * (round - 1) / rounds + 1))
    last=$((files * round / rounds))
    # shellcheck disable=SC2046 # names without blanks
    flush_all $(find made -type f | sort | sed -n "${first},${last}p") &
    flushing=$!
    draw 3
    victim=$(echo "$nodes" | cut -d ' ' -f $((drawn + 1)))
    draw 1000
    moment_ms=$((drawn * drawn / 600))
    sleep "$((moment_ms / 1000)).$(printf '%03d' $((moment_ms % 1000)))"
    kill_node "$victim"
    start_again "$victim"
    wait "$flushing" || fail "round $round: files are not taken: $(tail -n 1 flush.log)"
    check_lives
}

# ---- Final checks ---------------------------------------------------------------------------------------------------

are_complete()
{
    for node in $nodes; do
        "$program" status --node "$(cut -d ' ' -f 3 "$node.where")" || return 1
        (cd "$node/files" && find . -name '*.parquet' -type f | sort) >"$node.names"
    done
    cmp writer.names reader-1.names && cmp writer.names reader-2.names
}

check_end()
{
    until_true 90 are_complete || fail "the nodes do not become complete: $(wc -l ./*.names)"
    awk '{ print $2 "  ./" $1 }' confirmed.txt | sort >expected.txt
    [ "$(wc -l <expected.txt)" -eq "$files" ] || fail "$(wc -l <expected.txt) of $files files were confirmed"
    for node in $nodes; do
        hashes "$node" | sort >"$node.sums"
        are_whole <"$node.sums" >wrong.txt || fail "$node has other bytes: $(head -n 3 wrong.txt)"
        comm -23 expected.txt "$node.sums" >lost.txt
        [ ! -s lost.txt ] || fail "$node lost $(wc -l <lost.txt) confirmed files: $(head -n 3 lost.txt)"
        cmp -s writer.sums "$node.sums" || fail "$node and the writer have different files"
    done
    [ ! -s unfinished.txt ] || fail "seen unfinished: $(head -n 3 unfinished.txt)"
}

make_files
start writer --role writer
note_node
writer=$control first_seed=$peers
for node in reader-1 reader-2; do
    start "$node" --role reader --seeds "$first_seed"
    note_node
done
: >watching
: >unfinished.txt
: >confirmed.txt
watch &
watcher=$!
round=1
while [ "$round" -le "$rounds" ]; do
    run_round
    round=$((round + 1))
done
flushed_s=$(date +%s)
check_end
rm watching
wait "$watcher"
echo "$rounds rounds in $((flushed_s - began_s)) s, complete $(($(date +%s) - flushed_s)) s later: $files files, $failures failures"
if [ "$failures" -gt 0 ]; then
    kept=$(mktemp -d)
    mv "$scratch" "$kept" && echo "kept: $kept"
fi
finish
