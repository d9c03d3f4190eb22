-- A voter restarts, and the third node gets a vote meanwhile. The voter then crashes and loses its
-- volume. The leader has just heard from it, and so demotes the third node to return to two voters.
return {
  name = "limit-surplus-voter",
  about = "The leader demotes a third voter just after one of the other two has lost its log.",
  cluster = { writers = 2, readers = 1, voters = 2, leader = "writer-1", files = { count = 1 } },
  closing = "short",
  run = function(c)
    local voter = c:node("writer-2")
    voter:restart{ down = "5s" }
    c:check(c:wait_event("leader-changed", { node = voter }), "the voter finds no leader")
    c:sleep("1ms") -- The leader demotes the third node when the voter's answer arrives.
    voter:replace{ identity = "stable", volume = "lost", grace = "0s" }
  end,
}
