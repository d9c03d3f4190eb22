#!/bin/sh
# A run that reaches a limit of replisim ends with an error, and no command turns that into a pass.
# usage: test_run_limits.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

# These clients send a million writes a second. The writer is down, because a refused write is cheap to simulate.
cat >writes.lua <<'END'
return {
  name = "writes", closing = "short", params = { length = "6s" }, cluster = { writers = 1, readers = 1 },
  run = function(c)
    local clients = c:clients{ rate = "1000/s", measurements = 1000 }
    c:node("writer-1"):kill()
    c:sleep(c.params.length)
    c:check(clients:status().writes >= 5000000, "the clients stopped early")
    c:node("writer-1"):start()
  end,
}
END
run run writes.lua --set length=5s --at-most refused=5000000 --quiet
expect 0 '' "five million writes"
run run writes.lua --measure-only
expect 2 'limit of 5 million writes' "more writes"
run sweep writes.lua --seeds 1..1 --db long.db
expect 2 '' "a sweep with more writes"
run report long.db --at-most lost=0
expect 2 '' "a limit on such a sweep"
run report long.db --against long.db --gate no_writer=5%
expect 2 '' "a gate on such a sweep"

cat >faults.lua <<'END'
return {
  name = "faults", closing = "short", cluster = { writers = 1, readers = 1 },
  run = function(c)
    c:nemesis{ faults = { "segment" }, every = "1ms", heal = "1ms" }
    c:sleep("101s")
  end,
}
END
run run faults.lua --quiet
expect 2 'limit of 100,000 faults' "more random faults"
finish
