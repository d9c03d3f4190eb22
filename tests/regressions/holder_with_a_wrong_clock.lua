-- The only holder of a file is a follower whose clock is wrong, so only the leader hears it. A new reader waits for as
-- long as that holder runs, and then for the usual time.
return {
  name = "holder-with-a-wrong-clock",
  about = "A member that the leader hears is not absent.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", limits = { absent_peer_s = 40 } },
  closing = "short",
  expect = { at_most = { never_visible = "any" } },
  run = function(c)
    local holder = c:node("writer-2")
    c:attacker{ on_path = { holder, "all" } }:drop{ type = "FetchFile", to = holder, for_ = "3s" }
    local path = holder:flush{ bytes = 100 }[1]
    c:sleep("1s")
    holder:clock{ skew = "-10m" }
    local reader = c:add{ role = "reader" }
    c:sleep("2m")
    c:check(not reader:ready() and not reader:has(path), "the reader is ready, or has got the file")
    holder:kill()
    c:sleep("30s")
    c:check(not reader:ready(), "the wait has included the time in which the holder ran")
    c:wait(function() return reader:ready() end, "1m", "the reader gives up the file")
    holder:clock{}
    holder:start()
  end,
}
