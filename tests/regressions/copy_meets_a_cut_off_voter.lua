-- A voter that is cut off accepts the join of a copy of the leader's volume, and asks it for its vote. The copy must stay
-- out of consensus: together they would be a majority that lacks committed entries.
return {
  name = "regression-copy-meets-a-cut-off-voter",
  about = "A copy of a running node's volume does not vote for a peer that cannot hear the original.",
  closing = "short",
  cluster = { writers = 3, readers = 0, leader = "writer-1", seeds = { "writer-1", "writer-2", "writer-3" } },

  run = function(c)
    local original = c:node("writer-1")
    c.net:partition("writer-2", { "writer-1", "writer-3" }, { for_ = "20s" })
    c:sleep("4s")
    local copy = c:add{ role = "writer" }
    copy:kill()
    copy:restore_volume(original:snapshot_volume(), { from = original })
    copy:start()
    original:flush{ files = 2, bytes = "1KiB" }
    c:sleep("20s")
    c:check(not copy:up() and original:ready(), "the copy was not refused")
  end,
}
