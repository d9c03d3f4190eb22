-- A copy has taken the place of a voter that was down, and has committed entries with the leader. Both are cut off
-- when the original starts. The third voter knows of the copy but lacks those entries, so the original must not elect it.
return {
  name = "regression-original-restarts-beside-one-voter",
  about = "A data folder does not vote while a peer knows of a later join of its copy.",
  closing = "short",
  cluster = { writers = 3, readers = 0, leader = "writer-1", seeds = { "writer-3", "writer-1" } },

  run = function(c)
    local original, copy = c:node("writer-2"), c:add{ role = "writer" }
    copy:kill()
    original:kill()
    copy:restore_volume(original:snapshot_volume(), { from = original })
    copy:start()
    c:wait(function() return copy:ready() end, "1m", "the copy takes the place of the original")
    c:sleep("1s")
    c.net:partition({ "writer-2", "writer-3" }, { "writer-1", copy }, { for_ = "25s" })
    c:node("writer-1"):flush{ files = 2, bytes = "1KiB" }
    c:sleep("5s")
    original:start()
    c:sleep("50s")
    c:check(copy:ready() and not original:up(), "the original was not refused")
  end,
}
