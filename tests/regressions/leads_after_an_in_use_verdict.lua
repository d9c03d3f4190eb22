-- A pod takes over the volume of a killed one, and gets the verdict `in_use` at first. It becomes
-- the leader without an answer to its join, so only time can end the doubt about its data folder.
return {
  name = "regression-leads-after-an-in-use-verdict",
  about = "A node accepts flushes 10 s after the last verdict, even with a long election timeout.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", tls = false,
    config = { raft_election_timeout = 3000, raft_heartbeat_timeout = 3000 } },
  closing = "short",
  run = function(c)
    local leader = c:leader()
    local moved = c:node("writer-2"):replace{ volume = "keep", grace = 0 }
    c:attacker{ on_path = { leader, moved } }:drop{ type = "JoinResponse" }
    c:wait(function() return moved:ready() end)
    c:transfer_leader(moved)
    c:wait(function() return c:leader() == moved end)
    local led_s = c:now()
    assert(#moved:flush{ bytes = 100 } == 1)
    c:check(c:now() > led_s + 1, "the folder was still in doubt when the node became the leader")
  end,
}
