-- A merged file is lost with its sources, among other lost files. Each rescan has the sources pulled again, and the pause
-- until the next one is shorter than the search for holders of all those files.
return {
  name = "lost-merges-are-pulled-again",
  about = "Repeated pulls of lost sources do not keep a starting node unready.",
  cluster = { writers = 1, readers = 2, limits = { rescan_s = 2 } },
  network = { latency = "50ms" },
  closing = "short",
  expect = { at_most = { lost = "any", never_visible = "any" } },
  run = function(c)
    c:flush{ files = 40, bytes = 100 }
    c:settle()
    assert(c:compact{ inputs = 3 })
    c:sleep("30s")
    for _, node in ipairs(c:nodes()) do
      for _, file in ipairs(c:manifest()) do assert(node:remove(file.path)) end
    end
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:ready() end, "3m", "the new reader gives the files up")
    c:check(fresh:stats().failed > 40, "no pull was repeated")
  end,
}
