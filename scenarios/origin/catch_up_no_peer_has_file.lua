-- TestPhase3CatchUpNoPeerHasFile, from Arc's pull request 388.
return {
  name = "origin-catch-up-no-peer-has-file",
  about = "A reader joins, and neither of its peers has a registered file. It counts one failed pull, and stores nothing.",
  phase = 3,
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { properties = "report", lost = 1 }, -- only the checks of Arc's test decide

  run = function(c)
    local path = c:flush{ bytes = 64 }[1]
    c:settle("1m")
    for _, peer in ipairs(c:nodes()) do assert(peer:remove(path)) end

    local reader = c:add{ role = "reader" }
    c:wait(function() return reader:stats().pulled + reader:stats().failed >= 1 end, "1m", "the pull ends")
    local stats = reader:stats()
    c:check(stats.failed == 1, "the reader counts " .. stats.failed .. " failed pulls")
    c:check(stats.pulled == 0, "the reader counts " .. stats.pulled .. " pulls")
    c:check(reader:sha256(path) == nil, "the reader stored something under the file's name")
  end,
}
