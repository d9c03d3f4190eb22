-- A writer restarts, and only its forwarded commands reach the leader. So nothing else shows that its process is newer
-- than the one that the leader knows.
return {
  name = "command-precedes-the-join",
  about = "The leader accepts a command of a restarted sender before it has heard of that process.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  expect = { may_have_no_effect = { "a:drop" } },
  run = function(c)
    local writer = c:node("writer-2")
    writer:flush{ bytes = 100 }
    c:settle()
    local attacker = c:attacker{ on_path = { writer, "all" } }
    for _, kind in ipairs{ "Heartbeat", "JoinRequest", "AppendEntriesResult", "RequestVote", "ReadIndex" } do
      attacker:drop{ type = kind, from = writer }
    end
    writer:kill{ host = false }
    writer:start()
    writer:flush{ bytes = 100 }
    c:wait(function() return #c:manifest() == 2 end, "2s", "the file is registered")
    attacker:stop()
  end,
}
