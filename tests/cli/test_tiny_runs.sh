#!/bin/sh
# Tests the tiny runs of everything.lua, the time limits that it lowers, and the count of runs without a leader.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
generator=$sources/scenarios/nemesis/everything.lua

# member NAME: prints that member of the last line of JSON.
member() { tail -n 1 out.txt | grep -o "\"$1\":[^,]*" | head -n 1 | cut -d: -f2; }

# A usual run has about 60,000 events.
run sweep "$generator" --seeds 1..20 --set tiny=1 --json
expect 0 '' "tiny runs"
[ "$(member events)" -lt $((20 * 20000)) ] || fail "20 tiny runs have $(member events) events"
[ "$(member vacuous)" -lt 3 ] || fail "$(member vacuous) tiny runs tested nothing"

# The shares do not change a seed that they do not select.
run run "$generator" --seed 1 --set tiny=0 --set short_limits=0 --json
unselected=$(member fingerprint)
run run "$generator" --seed 1 --set tiny=0.001 --set short_limits=0.001 --json
[ "$(member fingerprint)" = "$unselected" ] || fail "the shares change a usual run"

for limit in freshness_s names_s rescan_s absent_peer_s; do
    run run "$sources/tests/sim/stories/time_limits.lua" --seed 1 --set only=$limit
    expect 0 '' "$limit lowered"
    run run "$sources/tests/sim/stories/time_limits.lua" --seed 1 --set only=$limit --set lowered=false
    grep -q 'the lowered limit takes effect' out.txt || fail "$limit at its default: $(cat out.txt)"
done

cat >leaderless.lua <<'END'
return { name = "leaderless", closing = "short", cluster = { writers = 2, readers = 1 }, params = { kills = 2 },
  run = function(c) for index = 1, c.params.kills do c:node("writer-" .. index):kill() end end }
END
run sweep leaderless.lua --seeds 1..2
grep -q '^  no leader    2 runs ' out.txt || fail "runs without a leader: $(cat out.txt)"
run sweep leaderless.lua --seeds 1 --vary kills=1,2 --json
[ "$(member leaderless)" = 1 ] || fail "one of two runs has no leader: $(tail -n 1 out.txt)"
finish
