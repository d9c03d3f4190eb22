-- A voter loses its volume. Its successor gets a vote, and loses its own volume before the leader
-- has removed the first. Two of four voters are then gone for good, so the writer cannot register its
-- next file, and nobody can fetch it.
return {
  name = "limit-successor-loses-its-log",
  about = "Two logs are lost while a vote moves, which costs the majority.",
  cluster = { writers = 1, readers = 2, leader = "writer-1" },
  network = { latency = "100ms" },
  closing = "short",
  run = function(c)
    c:node("reader-1"):replace{ identity = "new", volume = "lost", grace = 0 }
    c:wait(function() return #c:nodes{ role = "reader", votes = true } == 2 end, "1m")
    c:node("reader-3"):replace{ identity = "new", volume = "lost", grace = 0 }
    local writer = c:node("writer-1")
    writer:flush()
    writer:replace{ volume = "lost" }
  end,
}
