-- A copy has taken the place of a paused voter. The third voter restarts without a leader, so it knows of the copy only
-- from its stored log. It must not form a majority with the original.
return {
  name = "regression-original-meets-a-restarted-voter",
  about = "A restarted voter ignores the process that a copy replaced.",
  closing = "short",
  cluster = { writers = 3, readers = 0, leader = "writer-1", seeds = { "writer-1", "writer-3" } },

  run = function(c)
    local original, copy = c:node("writer-2"), c:add{ role = "writer" }
    copy:kill()
    original:pause("15s")
    copy:restore_volume(original:snapshot_volume(), { from = original })
    c:sleep("2s")
    copy:start()
    c:wait(function() return copy:ready() end, "1m", "the copy takes the place of the original")
    c:sleep("1s")
    c.net:partition({ "writer-2", "writer-3" }, { "writer-1", copy }, { for_ = "30s" })
    c:node("writer-1"):flush{ files = 2, bytes = "1KiB" }
    c:sleep("1s")
    c:node("writer-3"):kill()
    c:node("writer-3"):start()
    c:sleep("50s")
    c:check(copy:ready() and not original:up(), "the original was not refused")
  end,
}
