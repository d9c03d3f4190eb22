-- A voter answers a paused leader, and dies. When the leader resumes, it reads that answer and a
-- second voter's request to leave. If it let that voter go, it would be alone among three voters.
---@type replisim.Scenario
return {
  name = "paused-leader-reads-an-old-answer",
  about = "A leader lets a voter leave only if the others have answered since the request.",
  cluster = { writers = 3, readers = 1, voters = 3, leader = "writer-1",
    config = { shutdown_timeout = "20s" } },
  closing = "short",
  run = function(c)
    local leader, stopping, dead = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    local link = c:attacker{ on_path = { leader, dead } }
    link:capture{ type = "AppendEntries", from = leader }
    leader:pause("800ms")
    link:capture{ type = "AppendEntriesResult", from = dead }
    c:sleep("10ms")
    dead:kill()
    c:sleep("700ms")
    stopping:stop()
    c:sleep("5s")
    c:check(c:leader() ~= nil, "the two remaining nodes have no leader")
  end,
}
