-- A compactor asks the leader to register its output and delete the sources, and the network delays that batch. It gets
-- no answer, and a source changes meanwhile, so it abandons the job. If it removed the output now, TCP could still
-- deliver the batch: the manifest would list an output that no disk has, and the sources would be deleted everywhere. A
-- partition of seven seconds would destroy all their rows.
return {
  name = "compaction-late-batch",
  about = "A compaction is abandoned while its batch is delayed in the network. The output is kept as long "
    .. "as that batch can still commit, so no row is lost.",
  params = { inputs = 5, blip = "7s", change = "delete" }, -- or "rewrite"
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",

  run = function(c)
    local writer, compactor = c:node("writer-1"), c:node("compactor-1")
    c:flush{ files = 2, bytes = "1KiB", measurement = "before" }
    c:settle("1m")
    c:compact{ inputs = 2 } -- opens the connection on which the batch will be late
    local paths = c:flush{ files = c.params.inputs, bytes = "10KiB" }
    c:settle("1m")
    c.net:partition(compactor, writer, { oneway = true, for_ = c.params.blip })
    local is_over = false
    c:go(function()
      c:compact{ inputs = c.params.inputs }
      is_over = true
    end)
    c:sleep("2s")
    if c.params.change == "rewrite" then writer:rewrite(paths[3], { bytes = "20KiB" }) else c:delete(paths[3]) end
    c:wait(function() return is_over end, "2m", "the compaction has ended")
    c:sleep("30s") -- TCP retransmits with a growing backoff
    for _, file in ipairs(c:manifest()) do
      c:check(writer:has(file.path), "nobody has " .. file.path .. ", which the manifest names")
    end
    c:settle("2m")
  end,
}
