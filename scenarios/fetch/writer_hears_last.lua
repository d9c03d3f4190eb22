-- A writer flushes a file and is briefly cut off from the leader. The leader registers the file, and the others request
-- it before the writer has learned of the registration. If the writer refused, they would use up all attempts before
-- the link is back, and the file would only arrive with the next rescan, a minute later.
return {
  name = "writer-hears-last",
  about = "Peers request a file before its writer has learned that it is registered. The writer serves it anyway.",
  phase = 3,
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  run = function(c)
    c:node("writer-2"):flush{ files = 1, bytes = "64KiB" }
    c:sleep("2s")
    c.net:partition(c:node("writer-1"), c:node("writer-2"), { oneway = true, for_ = "4s" })
    c:node("writer-2"):flush{ files = 1, bytes = "64KiB" }
    c:sleep("20s")
    c:check(c:node("reader-1"):holds_all() and #c:manifest() == 2, "the reader lacks the file")
  end,
}
