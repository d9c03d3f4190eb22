-- A copy has taken the place of one of two voters, and is gone for good. The original is outdated, but no leader can be
-- elected without its vote.
return {
  name = "regression-original-is-needed-for-the-majority",
  about = "An outdated data folder votes again if the other voters elect no leader.",
  closing = "short",
  cluster = { writers = 2, readers = 0, leader = "writer-1" },

  run = function(c)
    local original, copy = c:node("writer-2"), c:add{ role = "writer" }
    copy:kill()
    original:kill()
    copy:restore_volume(original:snapshot_volume(), { from = original })
    copy:start()
    c:wait(function() return copy:ready() end, "1m", "the copy takes the place of the original")
    copy:kill()
    copy:replace{ identity = "new", volume = "lost" }
    c:sleep("5s")
    original:start()
    c:wait(function() return original:ready() end, "45s", "the original votes and joins again")
  end,
}
