-- A voter's disk refuses every write. The voter stops acknowledging entries, and the two others commit without it.
-- When one of these is down too, nothing may be committed, unless the voter falsely acknowledges unwritten entries.
-- `fault` can also be `sync_error`.
return {
  name = "storage-log-that-cannot-be-written",
  about = "A voter that cannot write its log does not count toward a majority. It catches up when its disk recovers.",
  phase = 3,
  params = { fault = "write_error" },
  cluster = { writers = 3, voters = 3 },
  closing = "short",

  run = function(c)
    c:flush{ files = 2 }
    c:settle("1m")
    local leader = c:leader()
    local others = {}
    for _, id in ipairs{ "writer-1", "writer-2", "writer-3" } do
      if id ~= leader.id then others[#others + 1] = c:node(id) end
    end
    others[1]:disk{ [c.params.fault] = 1 }
    c:sleep("1s")
    leader:flush{ files = 2 }
    c:wait(function() return #c:manifest() == 4 end, "10s", "two of three voters commit")
    others[2]:kill{ host = false }
    leader:flush{ files = 1 }
    c:sleep("30s")
    c:check(#c:manifest() == 4, "a file was committed on one disk of three")
    others[1]:disk{}
    c:wait(function() return #c:manifest() == 5 end, "1m", "the healed voter counts again")
    others[2]:start()
    c:settle("5m")
  end,
}
