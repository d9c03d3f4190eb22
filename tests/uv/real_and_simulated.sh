#!/bin/sh
# Runs one scenario with real processes and in the simulator, and compares the replication lag: three nodes are
# restarted in turn, as a StatefulSet updates them, while files are flushed at a steady rate
# (scenarios/rotation/stateful_set.lua). The simulator gets the measurements of this host from `replisim calibrate`, and
# nothing else.
#
# usage: real_and_simulated.sh PROGRAM [RUNS [FOLDER]]
#
# A run takes half a minute; RUNS is 10 by default. The host should otherwise be idle. FOLDER gets the measurements of
# the host (machine.toml), the traces of real runs (real/) and the simulated ones (simulated.db), for other reports.
set -eu
LC_ALL=C
export LC_ALL
runs=${2:-10}
kept=${3:-}
here=$(cd "$(dirname "$0")" && pwd)
[ -z "$kept" ] || { mkdir -p "$kept" && kept=$(cd "$kept" && pwd); }
set -- "$(realpath "$1")" "$(realpath "$here/../..")"
# shellcheck source=tests/cli/lib.sh
. "$here/../cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$here/nodes.sh"
story=$sources/scenarios/rotation/stateful_set.lua
files=300
nodes="writer-1 reader-1 reader-2"

# ---- One real run, in a folder of its own; the numbers are those of the scenario -------------------------------------------

# Flushes each file 50 to 150 ms after the previous one, or as soon as that was accepted. The run time of the commands
# must not accumulate.
flush_all()
{
    awk -v seed="$run" -v count="$files" 'BEGIN { srand(seed); while (count-- > 0) print 50 + int(rand() * 100) }' >pauses.txt
    due_ms=$(date +%s%3N)
    for file in "$scratch"/made/*; do
        until "$program" flush --node "$writer" --measurement cpu "$file" >/dev/null 2>>flush.log; do
            sleep 0.1
        done
        read -r pause_ms
        due_ms=$((due_ms + pause_ms))
        left_ms=$((due_ms - $(date +%s%3N)))
        if [ "$left_ms" -gt 0 ]; then
            sleep "$(printf '0.%03d' "$left_ms")"
        else
            due_ms=$((due_ms - left_ms))
        fi
    done <pauses.txt
}

restart()
{
    sleep 3
    former=$(cat "$1.pid")
    kill -TERM "$former"
    stop "$former"
    [ "$code" -eq 0 ] || fail "$1 stops with $code: $(tail -n 3 "$1.log")"
    sleep 2
    start_again "$1" --trace "$traces/$1.jsonl" --config shutdown_timeout=2
    until_true 60 "$program" status --node "$(cut -d ' ' -f 3 "$1.where")" || fail "$1 is not ready again"
}

has_all()
{
    [ "$(find "$1/files" -name '*.parquet' -type f | wc -l)" -eq "$files" ]
}

play()
{
    start writer-1 --role writer --trace "$traces/writer-1.jsonl" --config shutdown_timeout=2
    note_node
    writer=$control first_seed=$peers
    for name in reader-1 reader-2; do
        start "$name" --role reader --seeds "$first_seed" --trace "$traces/$name.jsonl" --config shutdown_timeout=2
        note_node
    done
    expect_voters 3 "$writer"
    flush_all &
    flushing=$!
    for node in reader-2 reader-1 writer-1; do
        restart "$node"
    done
    wait "$flushing"
    for node in $nodes; do
        until_true 60 has_all "$node" || fail "$node has not all files"
    done
    for node in $nodes; do
        kill -TERM "$(cat "$node.pid")"
    done
    for node in $nodes; do
        stop "$(cat "$node.pid")"
        rm -r "$node"
    done
}

# ---- All runs --------------------------------------------------------------------------------------------------------------

"$program" calibrate --data . --out machine.toml
mkdir made real
number=0
while [ "$number" -lt "$files" ]; do
    number=$((number + 1))
    head -c 65536 /dev/urandom >"$(printf 'made/f%04d.parquet' "$number")"
done
run=0
while [ "$run" -lt "$runs" ]; do
    run=$((run + 1))
    traces=$scratch/real/$run
    mkdir "$traces" "nodes-$run"
    cd "nodes-$run"
    play
    cd "$scratch"
    echo "real run $run of $runs is over"
done
"$program" sweep "$story" --seeds "1..$runs" --set machine.toml --db simulated.db -q
[ -z "$kept" ] || cp -r machine.toml real simulated.db "$kept"
"$program" report real simulated.db
finish
