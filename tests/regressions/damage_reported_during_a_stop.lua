-- The only copy of a merge's output is damaged, and the compactor learns of that only after its
-- stop has begun. Its peers have all the sources.
---@type replisim.Scenario
return {
  name = "damage-reported-during-a-stop",
  about = "A stopping node hashes a file that a peer reports as damaged, and stops offering it.",
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",
  run = function(c)
    local compactor = c:node("compactor-1")
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    c:go(function() c:compact() end)
    local _, output = assert(c:wait_event("serve-begin", { node = compactor }))
    assert(compactor:corrupt(assert(output)))
    local began = c:now()
    compactor:stop{ grace = "1m" }
    c:check(not c:node("writer-1"):has(output), "the output was copied before the damage")
    c:check(c:now() - began < 10, "the stop has waited for a damaged file")
    compactor:start()
  end,
}
