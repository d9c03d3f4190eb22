-- A reader sends more fetches than the writer's nonce cache holds. The writer refuses the last of them, but keeps a
-- reserve for other requests.
return {
  name = "fetches-leave-room-for-heartbeats",
  about = "A node whose nonce cache is filled by fetches still accepts heartbeats and writes.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", config = { nonce_memory_size = 400 } },
  closing = "short",
  run = function(c)
    c:node("writer-1"):flush{ files = 220, bytes = 100, every = "10ms" }
    c:sleep("5s")
    c:check(not c:node("reader-1"):holds_all(), "no fetch was refused")
    c:node("writer-2"):flush{ bytes = 100 }
    c:sleep("5s")
    c:check(#c:manifest() == 221, "the leader refuses a forwarded write")
    c:settle("20m")
  end,
}
