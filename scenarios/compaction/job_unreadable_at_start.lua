-- A compactor dies while its output waits for a second copy. After the restart its disk cannot be listed, or in round
-- two cannot be read. It must not conclude that it has no job, or it would withdraw the output or never finish. In
-- round three it finds the job at once but is cut off, so its manifest shows neither sources nor output yet. It must
-- not conclude that the job is obsolete and remove the only copy of the output.
return {
  name = "compaction-job-unreadable-at-start",
  about = "A compactor restarts during a merge, with disk errors or an outdated manifest. It still "
    .. "finishes the merge.",
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",

  run = function(c)
    local compactor = c:node("compactor-1")
    for _, fault in ipairs{ "list_error", "read_error", "partition" } do
      c:flush{ files = 3, bytes = "100KiB" }
      c:settle("1m")
      local count = #c:manifest()
      c.net:link(compactor, "all", { bandwidth = "1Mbit/s" })
      c:go(function() c:compact{ inputs = count } end)
      c:sleep("1s")
      compactor:kill{ host = false }
      c.net:heal()
      c:check(#c:manifest() == count, "the merge is already committed, so the run proves nothing")
      if fault == "partition" then c.net:isolate(compactor) else compactor:disk{ [fault] = 1 } end
      compactor:start()
      c:sleep("10s")
      compactor:disk{}
      c.net:heal()
      c:wait(function() return #c:manifest() == 1 end, "2m", "the merge is finished after a " .. fault)
    end
  end,
}
