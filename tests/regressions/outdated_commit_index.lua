-- A new reader passes its barrier, and downloads a large file from a follower. The leader's
-- messages are late from then on.
return {
  name = "regression-outdated-commit-index",
  about = "A starting node waits for a file whose entry is still on its way.",
  cluster = { writers = 3, readers = 0, voters = 3, leader = "writer-1" },
  network = { bandwidth = "100KiB/s" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    writer:flush{ bytes = "3MiB" }
    c:settle()
    local reader = c:add{ role = "reader" }
    assert(c:wait_event("barrier-end", { node = reader }))
    c.net:link("writer-1", reader, { latency = "25s", oneway = true })
    c:sleep("15s")
    writer:flush{ bytes = 100 }
    c:sleep("1m")
  end,
}
