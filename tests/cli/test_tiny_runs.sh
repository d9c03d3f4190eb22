#!/bin/sh
# Tests the tiny runs, busy runs and chains of everything.lua, the limits that it lowers, and the count of runs without a leader.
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

# Chains have many kinds of fault, unless `faults` restricts them.
run sweep "$generator" --seeds 1..12 --set siege=1 --set busy=0 --set mixed=0 --json
expect 0 '' "chains"
[ "$(member vacuous)" -lt 2 ] || fail "$(member vacuous) chains tested nothing"
for call in n:corrupt n:disk n:hostile net:link a:drop; do
    grep -q "\"call\":\"$call\"" out.txt || fail "no chain calls $call"
done
run sweep "$generator" --seeds 1..10 --set siege=1 --set faults=pause --set mixed=0 --json
kinds=$(grep -o '"nemesis":[0-9]*,"kind":"[a-z_]*"' out.txt | cut -d'"' -f6 | sort -u)
[ "$kinds" = pause ] || fail "chains with faults=pause have these faults: $kinds"

# The shares do not change a seed that they do not select.
run run "$generator" --seed 1 --set tiny=0 --set siege=0 --set busy=0 --set short_limits=0 --json
unselected=$(member fingerprint)
run run "$generator" --seed 1 --set tiny=0.001 --set siege=0.001 --set busy=0.001 --set short_limits=0.001 --json
[ "$(member fingerprint)" = "$unselected" ] || fail "the shares change a usual run"

# Draw 1,000 set-ups with the default parameters, without running them.
cp "$sources"/scenarios/nemesis/*.lua .
cat >shares.lua <<'END'
local generator, tables = require "everything", require "replisim.tables"
local function lowers_most(limits, rows)
  local count = 0
  for _, row in ipairs(rows) do count = count + (limits[row.name] and 1 or 0) end
  return 2 * count >= #rows
end
return { name = "shares", closing = "short", run = function(c)
  local busy, sieges, lowered, receipts = 0, 0, 0, 0
  for _ = 1, 1000 do
    local drawn = generator.draw(generator.params, c.rng)
    local limits = drawn.cluster.limits
    if drawn.load then busy = busy + 1 end
    if drawn.is_siege then sieges = sieges + 1 end
    if limits.receipts then receipts = receipts + 1 end
    if lowers_most(limits, tables.limits) and lowers_most(limits, tables.time_limits) then
      lowered = lowered + 1
    end
    c:sleep("1us")
  end
  c:check(busy > 20 and busy < 60, busy .. " are busy")
  c:check(sieges > 410 and sieges < 510, sieges .. " are sieges")
  c:check(lowered > 400 and lowered < 550, lowered .. " lower most limits")
  c:check(receipts > 300, receipts .. " lower the receipts")
end }
END
run run shares.lua
expect 0 '' "the shares of busy runs and of lowered limits"

# Both sources of writes keep a link busy. Snapshots do not interrupt the load.
for clients in 0 1; do
    run run "$generator" --seed 2 --set busy=1 --set clients=$clients --set faults=snapshot --json
    grep -Eq '"hardware":[{]"kind":"link-[^}]*"busy":(0[.][4-9]|1[.]0[}])' out.txt ||
        fail "no link is 40% busy with clients=$clients"
done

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
