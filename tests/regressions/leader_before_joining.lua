-- A pod takes over a voter's volume under a new node id. It has the longest log, so it is elected
-- before it has joined. It freezes before its own record is committed, and resumes as a follower.
-- Any join that it had already begun is lost, so it must begin another.
return {
  name = "regression-leader-before-joining",
  about = "A node that was briefly the leader still joins.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local former, absent = c:node("writer-1"), c:node("writer-3")
    c.net:partition(former, "writer-2")
    former:flush{ bytes = 100 }
    c:sleep("200ms")
    absent:kill()
    local writer = former:replace{ volume = "keep", grace = 0 }
    c.net:heal()
    assert(c:wait_event("leader-elected", { node = writer }))
    c:attacker{ on_path = "all" }:drop{ type = "JoinRequest", from = writer, for_ = "16s" }
    writer:pause("15s")
    absent:start()
    c:sleep("1m")
  end,
}
