-- A compactor's disk has room for the completion file but not for the output, so the job is abandoned. The next output
-- is stored, loses an input, and cannot be removed for a while. Neither job leaves files behind; a third one succeeds.
return {
  name = "compaction-output-not-stored",
  about = "A compactor first cannot store its output, and then cannot remove an abandoned one. Neither job leaves files behind.",
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",

  run = function(c)
    local compactor = c:node("compactor-1")
    local paths = c:flush{ files = 4, bytes = "100KiB" }
    c:settle("1m")
    compactor:disk{ free = "50KiB" }
    c:check(c:compact{ inputs = 4, timeout = "1m" } == nil, "an output was stored without room")
    compactor:disk{}
    c:settle("1m")

    c.net:link(compactor, "all", { bandwidth = "1Mbit/s" })
    c:go(function() c:compact{ inputs = 4 } end)
    c:sleep("1s")
    compactor:disk{ write_error = 1 }
    c:delete(paths[1])
    c:sleep("20s")
    compactor:disk{}
    c.net:heal()
    c:settle("1m")
    c:wait(function() return #compactor:files() == 3 end, "30s", "the compactor has removed the output")
    c:check(c:compact{ inputs = 3 } ~= nil, "the remaining files cannot be compacted")
  end,
}
