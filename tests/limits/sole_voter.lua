-- The cluster cannot elect a leader without the voter's log, so the other writer can never register or replicate the
-- flush that it accepts.
return {
  name = "limit-sole-voter",
  about = "After a sole voter has lost its volume, no query returns an acknowledged flush.",
  cluster = { writers = 2, readers = 1, voters = 1 },
  closing = "short",
  run = function(c)
    local voter, writer = c:node("writer-1"), c:node("writer-2")
    voter:replace{ identity = "stable", volume = "lost", grace = 0 }
    assert(#writer:flush{ bytes = 100 } == 1)
    c:sleep("1m")
  end,
}
