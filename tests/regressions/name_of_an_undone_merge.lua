-- A forced cluster undoes a merge, whose output stays on a reader. A client then flushes under the name of that output.
-- Until the new file arrives, queries must not read the old copy beside its sources.
return {
  name = "name-of-an-undone-merge",
  about = "The output of an undone merge stays hidden when its name is used again.",
  cluster = { writers = 1, compactors = 1, readers = 3 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ files = 2, bytes = "4KiB" }
    c:settle("1m")
    c:transfer_leader("reader-1")
    writer:kill{ host = false }
    c:compact{ inputs = 2 }
    c:sleep("2s")
    local output = c:manifest()[1].path
    for _, id in ipairs{ "compactor-1", "reader-1", "reader-3" } do c:node(id):kill{} end
    writer:start{ force_new_cluster = true }
    c:sleep("20s")
    writer:flush{ path = output }
    c:sleep("1s")
  end,
}
