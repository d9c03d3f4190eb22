-- A reader returns, and its heartbeats make peers list it again. Its joins are lost, so the
-- manifest still says that it has left. When it leaves again, the leader therefore records nothing.
return {
  name = "limit-second-departure",
  about = "A peer that misses a node's second leave notice keeps listing that node.",
  cluster = { writers = 1, readers = 4, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:stop()
    c:sleep("15s")
    c:attacker{ on_path = "all" }:drop{ type = "JoinRequest", from = reader }
    reader:start()
    c:sleep("15s")
    c.net:partition(reader, "reader-2")
    reader:stop()
    c:sleep("20s")
  end,
}
