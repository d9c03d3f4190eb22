-- Only the first writer has its files, and it sends them slowly in one of three ways. They are more
-- than the queue holds. The second writer is healthy.
return {
  name = "regression-slow-origin",
  about = "A slow peer does not delay the files of another one.",
  cluster = { writers = 2, readers = 1, leader = "writer-2",
    config = { replication_queue_size = 16 } },
  closing = "short",
  run = function(c)
    local slow, healthy, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    local bandwidth = ({ "2kB/s", "50kB/s" })[c.seed % 3]
    if bandwidth then
      c.net:link(slow, { healthy, reader }, { bandwidth = bandwidth })
    else
      slow:hostile{ kind = "slow-drip" }
    end
    local backlog = slow:flush{ files = 100, bytes = "40kB" }
    c:wait(function() return #c:manifest() > 4 end)
    for _ = 1, 3 do
      local path = healthy:flush{ bytes = "40kB" }[1]
      c:wait(function() return reader:has(path) end, "6s", "the healthy writer's file arrives")
      c:sleep("3s")
    end
    c:check(not reader:has(backlog[#backlog]), "the slow writer has no backlog")
  end,
}
