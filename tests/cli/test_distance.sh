#!/bin/sh
# Latency and bandwidth that are set without `for_` stay until the open waits have ended, and make no lower bound.
# usage: test_distance.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

cat >far.lua <<'END'
local SLOW = { bandwidth = "32KiB/s", latency = "50ms" }
local links = {
  bandwidth = { SLOW },
  shared = { { shared_bandwidth = "32KiB/s" } },
  latency = { { latency = "300ms", jitter = "10ms", loss = 0 } },
  lasting_reset = { { bandwidth = "32KiB/s", reset = 1 } },
  timed_reset = { SLOW, { reset = 1, for_ = "10s" } },
  timed_over_lasting_reset = { { bandwidth = "32KiB/s", reset = 1 }, { reset = 1, for_ = "10s" } },
  cut = { SLOW },
  healed = { SLOW },
  timed = { { bandwidth = "32KiB/s", for_ = "1h" } },
  too_slow = { { bandwidth = "100B/s" } },
  too_far = { { latency = "20s" } },
  too_much = { { bandwidth = "4KiB/s" } },
}
return {
  name = "far", params = { kind = "", tail = "1s" }, cluster = { writers = 1, readers = 1, voters = 1 },
  run = function(c)
    local kind, writer, reader = c.params.kind, c:node("writer-1"), c:node("reader-1")
    for _, link in ipairs(links[kind]) do c.net:link(writer, reader, link) end
    if kind == "cut" then c.net:partition(writer, reader) end
    c:flush{ bytes = kind == "too_much" and "40MiB" or "1MiB" }
    c:sleep(c.params.tail)
    if kind == "healed" then c.net:heal() end
  end,
}
END

# measure KIND TAIL CONDITION: the run passes, and the condition holds for its result.
measure()
{
    run run far.lua --set kind="$1" --set tail="$2" --json
    expect 0 '' "$1"
    jq -e "$3" out.txt >/dev/null || fail "$1: not $3: $(jq -c '[.lag_seconds.max, .lower_bounds]' out.txt)"
}
# Staleness stops with the scenario, so it has a ceiling even without a fault.
exact='(.lower_bounds // {} | del(.["stale.max"], .behind)) == {}'
bound='(.lower_bounds | has("lag.max"))'

for kind in bandwidth shared latency; do
    measure "$kind" 2m "$exact"
    measure "$kind" 1s "$exact and (.lag_seconds.max / $(jq .lag_seconds.max out.txt) - 1 | fabs) < 0.01"
done
# The file takes 32 s at the link's speed, and much less than a second otherwise.
for kind in lasting_reset timed_reset timed_over_lasting_reset cut; do
    measure "$kind" 1s "$bound and .lag_seconds.max > 32 and .lag_seconds.max < 120"
done
measure healed 1s "$exact and .lag_seconds.max < 5"
for kind in timed too_slow too_far; do
    measure "$kind" 1s "$bound and .lag_seconds.max < 90"
done
measure too_much 1s "$bound and .lag_seconds.max > 7200"
finish
