-- The wait for an absent writer ends. The scenario does not check that itself at first, so that a
-- leader that waits forever is left to the property `keeps-majority`.
return {
  name = "writer-stays-away",
  about = "A writer that stays away loses its vote to a reader, and gets it back when it returns.",
  cluster = { writers = 3, readers = 3, limits = { absent_peer_s = 40 } },
  closing = "short",
  run = function(c)
    local function voting_readers() return #c:nodes{ votes = true, role = "reader" } end
    local writer = c:node("writer-3")
    writer:kill()
    c:sleep("35s")
    c:check(voting_readers() == 2, "the writer has lost its vote early")
    c:sleep("15s")
    if voting_readers() == 2 then return c:sleep("20s") end
    writer:start()
    c:wait(function() return voting_readers() == 2 end, "1m", "the writer gets its vote back")
  end,
}
