#!/bin/sh
# Checks paced load: `rate`, `every`, the warning about a shortfall, and the move to a new primary writer.
# usage: test_load.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# play DECLARATION STATEMENTS runs a scenario whose statements start on line 3.
play()
{
    printf 'return { name = "t", closing = "short", %s\nrun = function(c)\n%s\nend }\n' "$1" "$2" >t.lua
    run run t.lua
}

# passes NAME COUNT [PATTERN] requires a pass with this many warnings about a shortfall.
passes()
{
    { [ "$code" -eq 0 ] && [ "$(grep -c 'load fell short' out.txt)" -eq "$2" ] &&
        tr -s '\n ' '  ' <out.txt | grep -q "${3-}"; } || fail "$1: $(cat out.txt err.txt)"
}

one='cluster = { readers = 1 },'
slow="$one"' storage = { write = "100MB/s" },'

play "$one storage = { latency = \"50ms\" }," 'local paths = c:flush{ files = 51, rate = "10/s" }
    c:check(#paths == 51 and c:now() > 5 and c:now() < 5.5, "files overlap")'
passes "slow files keep the schedule" 0
play "$slow" 'c:flush{ files = 40, bytes = "5MB", every = "100ms" } c:flush{ files = 50, bytes = "5MB", every = "50ms" }'
passes "every falls short" 1 'rate of 600 files a minute, and achieved 60 to 70 % .* keeps its schedule'
run run t.lua --at-most visible.max=1h
expect 3 '' "a limit on a time, although the load has slowed down"
play "$slow" 'c:check(#c:flush{ files = 40, bytes = "20MB", rate = "600/min" } == 40, "all are stored")'
passes "the disk is too slow for the rate" 1 'rate of 600 files a minute, and achieved 40 to 50 % .* too slow'
run run t.lua --at-most visible.max=1h
expect 0 '' "a limit on a time, and a load that keeps its schedule"
play "$one" 'c:node("writer-1"):kill() c:clients{ rate = "1/s" } c:sleep(20)'
expect 3 '' "every write is refused"
run run t.lua --at-most refused=20
expect 0 '' "a limit allows that every write is refused"
play "$slow" 'c:go(function() c:flush{ files = 1000, bytes = "20MB", rate = "600/min" } end) c:sleep(5)'
passes "load that the end of the scenario interrupts" 1
play "$one" 'c:flush{ files = 10, every = "1ms" } c:flush{ files = 3, every = "1s..100s" }
    c:go(function() c:flush{ files = 100, rate = "1/min" } end)
    for _ = 1, 20 do c:flush{ files = 3, bytes = 10, rate = "1/5s", arrivals = "poisson" } end'
passes "small delays and long random gaps are no shortfall" 0

play "$one" 'c:at(2, function() c:node("writer-1"):kill() c:sleep(5) c:node("writer-1"):start() end)
    local paths = c:flush{ files = 201, bytes = 100, rate = "10/s" }
    c:check(#paths == 201 and c:now() < 20.1, "the load catches up")'
passes "an outage" 0
play "$one expect = { at_most = { refused = 20000 } }," 'c:at(0.5, function() c:node("writer-1"):disk{ full = true } end)
    c:check(#c:flush{ files = 20000, bytes = 100, rate = "100/s" } < 60 and c:now() < 301, "the load gives up")
    c:node("writer-1"):disk{}'
passes "a writer that never recovers" 1
grep -q 'gave up after' err.txt || fail "giving up is not reported: $(cat err.txt)"
play "$one" 'c:at(1, function() c:node("writer-1"):replace{ identity = "new" } end)
    c:check(#c:node("writer-1"):flush{ files = 100, rate = 10 } < 20 and c:now() < 9, "the load ends")'
passes "the node of n:flush is gone" 0

mkdir files
head -c 900000 /dev/zero >files/a
echo b >files/b
play "$slow" 'c:check(table.concat(c:flush{ from = "files", rate = "1000/s" }, " ") == "db/cpu/a db/cpu/b", "order")'
passes "paths are in the order of the schedule" 0

for pace in 'every = "1s"' 'rate = "1/s"'; do
    play 'cluster = { writers = 2, readers = 1 },' 'c:wait(function() return c:primary() end, "1m", "a primary")
        local old = c:primary()
        local new = c:node(old.id == "writer-1" and "writer-2" or "writer-1")
        c:at(c:now() + 4.5, function()
          c:leader():propose{ type = "PromoteWriter", node_id = new.id, old_primary_id = old.id }
        end)
        local paths = c:flush{ files = 10, '"$pace"' }
        c:check(old:up() and c:primary() == new, "the role has moved")
        c:check(paths[5]:find(old.id, 1, true) and paths[6]:find(new.id, 1, true), "the load has moved")'
    passes "$pace after a demotion" 0
done
play 'cluster = { writers = 3 },' 'c:wait(function() return c:primary() end, "1m", "a primary")
    local old = c:primary()
    old:kill()
    c:check(c:primary() == nil, "there is none during the failover")
    c:wait(function() return c:primary() end, "2m", "a successor")
    old:start()
    c:settle()
    c:check(c:primary() ~= old, "the successor stays")'
passes "c:primary in a failover" 0

while IFS='|' read -r options message; do
    play '' "c:flush{ files = 2, $options }"
    expect 2 "^t.lua:3: flush: $message" "$options"
done <<'ROWS'
rate = "1/s", every = "1s"|every and rate exclude each other
arrivals = "poisson"|arrivals needs a rate
rate = "1MB/s"|rate: '1MB/s' is not a frequency
rate = 0|rate: '0' is not a frequency
rate = 1, arrivals = "bursts"|arrivals.*'bursts' is unknown
rate = 1, database = "\xff"|.* is not valid UTF-8
ROWS
finish
