-- TestPhase3CatchUpOriginAbsentFallbackSucceeds, from Arc's pull request 388.
return {
  name = "origin-catch-up-origin-absent",
  about = "A reader joins after the writer of two files has stopped. It fetches both files from other peers.",
  phase = 3,
  cluster = { writers = 3, readers = 0 }, -- the other two writers keep a Raft majority
  closing = "short",
  expect = { properties = "report" }, -- only the checks of Arc's test decide
  breaks = { phase2 = "scenario-check" },

  run = function(c)
    local origin = c:node("writer-1")
    origin:flush{ files = 2, bytes = 64 }
    c:settle("1m")
    origin:stop()
    c:wait(function() return c:leader() ~= nil end, "1m", "another node leads")

    local reader = c:add{ role = "reader" }
    c:wait(function() return reader:stats().pulled + reader:stats().failed >= 2 end, "1m", "both pulls end")
    c:check(reader:stats().pulled == 2, "the reader counts " .. reader:stats().pulled .. " pulls")
    c:check(reader:holds_all(), "the reader is missing a file")
  end,
}
