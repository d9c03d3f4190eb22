#!/bin/sh
# Runs the cases of tests/sim/stories/fence.lua. usage: fence.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# passes CASE [OPTION...]
passes()
{
    name=$1
    shift
    run run "$sources/tests/sim/stories/fence.lua" --set "case=$name" "$@"
    [ "$code" -eq 0 ] || fail "$name $*: $(head -c 400 err.txt out.txt)"
}

passes standbys_forward
passes old_standby_keeps_its_writes --set old=writer-2
passes old_primary_takes_forwards --set old=writer-1
passes isolated_primary
passes isolated_primary --config ingest_fence_after_ms=1 --set silence=3
passes isolated_primary --config ingest_fence_after_ms=60000 --set silence=15
passes no_failover --config failover_enabled=false
passes primary_that_follows_stops --config failover_enabled=false
passes cooldown
passes standalone_keeps_its_writes
passes cooldown --config failover_cooldown=0
passes cooldown --config failover_cooldown=-1 --set rest=26
passes barrier_is_refused --config ingest_fence_after_ms=1
passes follower_does_not_count --config health_check_interval=2
passes forward_uses_idle_connection
passes forward_hangs
passes forward_hangs --config write_forward_timeout_ms=2000 --set acknowledged=0 --at-most refused=1

finish
