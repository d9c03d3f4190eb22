#!/bin/sh
# Time spent suspended does not count toward --timeout, and an endless run still times out afterwards.
# usage: test_suspend.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# Hashing this file takes minutes.
echo 'return { name = "long", run = function(c) c:flush{ bytes = "512GiB", sparse = true } end }' >long.lua

"$program" sweep long.lua --seeds 1 --timeout 2s --json >out.txt 2>err.txt &
sweep=$!
until worker=$(pgrep -P $sweep); do kill -0 $sweep && sleep 0.02; done
until grep -q 1000 "/proc/$worker/oom_score_adj"; do sleep 0.02; done
sleep 0.1
kill -s STOP $sweep "$worker"
sleep 4 # The sweep kills a worker 2 s after its time-out.
kill -s CONT $sweep "$worker"
wait $sweep || true
grep -q 'timed out after 2 s of real time"' out.txt || fail "the run did not time out by itself: $(cut -c 1-300 out.txt)"
# This is a lower bound, so a slow host cannot break it.
seconds=$(head -n 1 out.txt | sed -n 's/.*"wall_seconds":\([0-9]*\).*/\1/p')
[ "${seconds:-0}" -ge 5 ] || fail "the suspension counted toward the time-out: the run ended after $seconds s"
finish
