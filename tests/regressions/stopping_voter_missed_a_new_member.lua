-- A voter receives no log entries while two members join and get votes. It then stops together with
-- all members that it knows, which looks like a stop of the whole cluster.
---@type replisim.Scenario
return {
  name = "stopping-voter-missed-a-new-member",
  about = "A voter with an outdated list of members does not conclude that all of them stop.",
  cluster = { writers = 3, readers = 0, leader = "writer-1",
    config = { raft_election_timeout = "5s" } },
  closing = "short",
  run = function(c)
    local leader, second, outdated = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    local link = c:attacker{ on_path = { outdated, "all" } }
    link:drop{ type = "AppendEntries", to = outdated }
    local added = { c:add(), c:add() }
    c:wait(function() return added[1]:ready() and added[2]:ready() end, "4s", "two members join")
    for _, node in ipairs{ leader, second, outdated } do
      c:go(function() node:stop() end)
    end
    c:sleep("2s")
    c:check(outdated:up(), "the voter has left without permission")
    link:stop()
    c:wait(function() return #c:nodes{ up = true } == 2 end, "1m", "the three writers stop")
    c:sleep("15s")
    c:check(c:leader() ~= nil, "the two new members have no leader")
  end,
}
