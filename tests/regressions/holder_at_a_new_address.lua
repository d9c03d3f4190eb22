-- A starting reader waits for the absent writer, which has the only copy of a file. The writer
-- returns at a new address, and its join is delayed for longer than the reader's wait.
return {
  name = "holder-at-a-new-address",
  about = "A node does not become ready without a file whose only holder runs at an unknown address.",
  cluster = { writers = 1, readers = 2, leader = "reader-1", limits = { absent_peer_s = 10 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ bytes = 100 }
    writer:disk{ read_error = 1 }
    c:sleep("5s")
    writer:kill()
    writer:disk{}
    c.net:link(writer, "reader-1", { latency = "20s" })
    writer:replace{ identity = "stable", volume = "keep" }
    c:add{ role = "reader" }
    c:sleep("1m")
  end,
}
