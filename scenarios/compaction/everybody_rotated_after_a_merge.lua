-- Files are merged just before all nodes move to other hosts. The compactor is killed and loses its disk two seconds
-- after the merge. Each of the other nodes follows as soon as the previous one is ready again. Three nodes had these
-- rows at the start, so no single loss may destroy any of them.
return {
  name = "compaction-everybody-rotated-after-a-merge",
  about = "Right after a merge, every node loses its disk in turn, starting with the compactor. No row is lost.",
  params = { files = 5, bytes = "500KiB", bandwidth = "8Mbit/s" },
  cluster = { writers = 1, readers = 1, compactors = 1 },
  network = { latency = "1ms..3ms" },
  closing = "short",
  breaks = { ["arc.."] = "liveness" },
  source = "Stays in 27.01: the only voter loses its volume, and no other node gets a vote (coordinator.go, "
    .. "handleJoinRequest).",

  run = function(c)
    c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("2m")
    c.net:link("compactor-1", "all", { bandwidth = c.params.bandwidth })
    c:compact{ inputs = c.params.files }
    c:sleep("2s")
    for _, id in ipairs{ "compactor-1", "reader-1", "writer-1" } do
      local node = c:node(id)
      node:kill()
      node:replace{ identity = "stable", volume = "lost" }
      c:wait(function() return c:node(id):ready() end, "10m", id .. " is ready again")
      c:settle("10m")
    end
    for _, node in ipairs(c:nodes{}) do
      c:check(node:query{}.complete, node.id .. " lacks rows that three nodes had")
    end
  end,
}
