-- A node that has no memory for a frame that arrives in pieces closes the connection, which is no violation.
return {
  name = "no-memory-for-partial-frame",
  about = "exact-stream does not blame a node that cannot buffer a frame.",
  cluster = { readers = 1, config = { health_check_interval = 1 } },
  closing = "short",
  run = function(c)
    c.net:segment("writer-1", "reader-1", { sizes = { 32 } })
    c:node("reader-1"):memory{ fail = 0.3, for_ = "30s" }
    c:sleep("30s")
  end,
}
