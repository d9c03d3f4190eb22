-- A compactor restarts as a reader while its output waits. A reader may not change the manifest, so the leader must
-- delete the output.
return {
  name = "compactor-becomes-reader",
  cluster = { writers = 2, readers = 0, compactors = 1 },
  closing = "short",
  run = function(c)
    local compactor = c:node("compactor-1")
    c:flush{ files = 2 }
    c:settle()
    c:go(function() c:compact{ inputs = 2 } end)
    c:check(c:wait_event("merge-committed", { node = compactor }), "the merge is not committed")
    compactor:kill()
    compactor:start{ config = { role = "reader" } }
    c:sleep("30s")
  end,
}
