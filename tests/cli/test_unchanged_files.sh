#!/bin/sh
# Rescans and listings that would find nothing are cheap, and the others still run.
# usage: test_unchanged_files.sh PROGRAM SOURCES BUILD
. "$2/tests/cli/lib.sh"

# count_events ARGUMENT...: runs a scenario, which must not fail, and sets $events.
count_events()
{
    run run "$@" --json
    expect 0 '' "$*"
    events=$(python3 -c 'import json; print(json.load(open("out.txt"))["events"])')
}

cat >idle.lua <<'LUA'
return { name = "idle", closing = "short", params = { files = 200, seconds = 60 },
  cluster = function(params)
    return { writers = 1, readers = 1, files = { count = params.files, bytes = "1KiB" } }
  end,
  run = function(c) c:sleep(c.params.seconds) end }
LUA

set -- idle.lua --release arc-26.09 --config replication_reconciliation_interval_seconds=5 --measure-only
count_events "$@"
few=$events
count_events "$@" --set seconds=120
few=$((events - few))
count_events "$@" --set files=800
many=$events
count_events "$@" --set files=800 --set seconds=120
many=$((events - many))
[ $((many * 10)) -lt $((few * 11)) ] || fail "a minute of rescans takes $few events, and $many with more files"

count_events idle.lua --set seconds=600
full=$events
count_events idle.lua --set seconds=600 --measure-only
[ $((full - events)) -ge 4 ] || fail "two listings on each of two nodes are not skipped: $events events of $full"

for scenario in storage-vanished-unnoticed storage-vanished-among-thousands; do
    count_events $scenario --measure-only
done

# Each rescan takes more than twice its interval, so the nodes are never idle together for long.
# The set-up waits for such a moment too, which can take half of the allowed events.
cat >slow.lua <<'LUA'
return { name = "slow", closing = "short", storage = { latency = "8ms..12ms" },
  cluster = { writers = 1, readers = 2, release = "arc-26.09", files = { count = 1000, bytes = "1KiB" },
    config = { replication_queue_size = 100, replication_reconciliation_interval_seconds = 1 } },
  run = function(c) c:sleep("10s") end }
LUA
count_events slow.lua
[ "$events" -lt 300000 ] || fail "the final wait for long rescans takes $events events"
count_events slow.lua --measure-only
[ "$events" -lt 300000 ] || fail "the final wait of a measurement takes $events events"

# With a long queue, each rescan begins before the files of the last one are checked. Such a node is never idle.
run run slow.lua --config replication_queue_size=1024 --json --quiet
python3 -c 'import json; assert json.load(open("out.txt"))["events"] < 300000' || fail "the wait for overlapping rescans"
finish
