#!/bin/sh
# A run neither passes without evidence nor reports harm that clients did not suffer.
# usage: test_false_verdicts.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# Neither `accept` nor `judge` excuses a scenario that did not reach its end.
for excuse in 'accept = { "arc-26.09" }' 'judge = "current"'; do
    for wait in 'wait(has_it, "10s", "it arrives")' 'eventually("it arrives", has_it, "10s")'; do
        echo "return { name = 'waits', closing = 'short', expect = { $excuse },
          cluster = { writers = 1, readers = 1, release = 'arc-26.09' }, run = function(c)
            local path = c:flush{}[1]
            local function has_it() return c:node('reader-1'):has(path) end
            c:$wait
          end }" >waits.lua
        run run waits.lua --json
        expect 0 '' "$excuse, c:$wait"
        run run waits.lua --json --config replication_enabled=false
        expect 1 '' "$excuse, c:$wait, without replication"
    done
done

title="a fetch that is replayed to another node"
echo 'return { name = "elsewhere", closing = "short", cluster = { writers = 1, readers = 2 }, run = function(c)
  local attacker = c:attacker{ on_path = { "writer-1", "reader-2" } }
  c:go(function() c:flush{} end)
  local fetch = attacker:capture{ type = "FetchFile" }
  c:settle()
  attacker:replay(fetch, { to = "reader-1" })
end }' >elsewhere.lua
run run elsewhere.lua --json
expect 0 '' "$title"
for release in phase2 arc arc-27.01; do
    run run elsewhere.lua --json --release $release
    expect 1 '' "$title, $release"
    has out.txt '"property":"no-replay"' accepted/elsewhere
done

# Without a majority, a restart makes the reader's files unreadable. Only a restart by the scenario loses them.
title="a reader without a majority"
echo 'return { name = "minority", params = { restarts = false }, cluster = { writers = 1, readers = 1 }, run = function(c)
  c:flush{ files = 2 }
  c:settle()
  c:node("writer-1"):replace{ identity = "new", volume = "lost" }
  if c.params.restarts then c:node("reader-1"):restart{} end
  c:sleep("1m")
end }' >minority.lua
run run minority.lua --json
has out.txt '"lost":{"count":0,'
run run minority.lua --json --set restarts=true
has out.txt '"lost":{"count":2,'

title="a disk that a fault slows down"
echo 'return { name = "slow", closing = "short", cluster = { writers = 1, readers = 2 }, run = function(c)
  c:at("10s", function() c:node("reader-1"):disk{ slow = "400ms" } end)
  c:flush{ files = 600, bytes = "1KiB", rate = "10/s" }
end }' >slow.lua
run run slow.lua
has out.txt 'held up by   slow calls to the disk of reader-1'

# The worst violation is a known one that no client notices. All views lead with the exceeded limit instead.
title="one leading cause"
run sweep model-rollout --release arc-26.09 --config ingest.max_buffer_age_ms=5000 --seeds 1 \
    --db r.db --junit r.xml --json
has r.xml 'type="scenario-check">seed 1: scenario-check' 'also last-copy'
run report r.db --at-most no_leader=1h --markdown
has out.txt '**FAIL: visible max: over the limit' 'violated: scenario-check'
finish
