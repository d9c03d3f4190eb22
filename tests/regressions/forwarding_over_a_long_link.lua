-- A writer that does not lead is a round trip of 50 ms from the other nodes, and so are they from each other.
return {
  name = "forwarding-over-a-long-link",
  about = "A follower registers 200 files a second, because several commands are in flight.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  network = { latency = "25ms" },
  closing = "short",
  run = function(c)
    c:node("writer-2"):flush{ files = 1000, bytes = 100, rate = "200/s" }
    c:check(c:now() < 5.5, "the writer has not stored the files in time")
    c:wait(function() return #c:manifest() == 1000 end, "300ms", "all files are registered")
    c:settle("2m")
  end,
}
