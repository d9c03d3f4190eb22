-- A starting writer publishes no download until it has listed its flush notes, but downloads all
-- the same. The checker counts only fetches that time out, so the link is slow.
return {
  name = "limit-unreadable-notes",
  about = "A node that cannot list its flush notes downloads and discards a file repeatedly.",
  cluster = { writers = 2, readers = 1, leader = "writer-1",
    config = { replication_fetch_timeout_ms = 2000 } },
  network = { bandwidth = "100kB/s" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    writer:kill()
    c:node("writer-1"):flush{ bytes = "250kB" }
    writer:disk{ list_error = 1 }
    writer:start()
    c:sleep("4m")
  end,
}
