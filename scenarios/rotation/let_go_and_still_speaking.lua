-- A voter is allowed to leave. Its leave notice to one peer is delayed, so its stop takes longer and it still answers.
-- Then the leader stops too; that peer succeeds it and hears from the voter first. If it counted on that vote, which
-- may vanish at any moment, and let the old leader leave, the remaining nodes would have no majority.
return {
  name = "rotation-let-go-and-still-speaking",
  about = "A voter that was allowed to leave still answers when the leader stops too. The new leader does not count on that vote, so the majority survives.",
  cluster = { writers = 3, readers = 1, voters = 3 },
  closing = "short",

  run = function(c)
    local leader, heir, voter = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    local line = c:attacker{ on_path = { leader, heir } }
    c.net:link({ leader, c:node("reader-1") }, heir, { latency = "20ms" })
    c.net:late(voter, heir, "2s")
    c:go(function() voter:stop() end)
    c:sleep("200ms")
    c:go(function() leader:stop() end)
    line:capture{ type = "Leave", from = heir, to = leader } -- the permission
    c:check(voter:up(), "the voter is gone already, so the run proves nothing")
    voter:kill{ host = false }
    c:wait(function() return not leader:up() end, "10s", "the former leader has stopped")
    heir:flush{ bytes = "1KiB" }
    c:wait(function() return #c:manifest() == 1 end, "30s", "the two remaining nodes register a file")
  end,
}
