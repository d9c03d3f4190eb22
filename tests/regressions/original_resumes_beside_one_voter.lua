-- A copy has taken the place of a paused voter, and has spoken only to the leader. The original resumes where it reaches
-- only the third voter. Together they would be a majority that lacks committed entries.
return {
  name = "regression-original-resumes-beside-one-voter",
  about = "A voter that has not heard a copy still ignores the process that the copy replaced.",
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
    c:sleep("50s")
    c:check(copy:ready() and not original:up(), "the original was not refused")
  end,
}
