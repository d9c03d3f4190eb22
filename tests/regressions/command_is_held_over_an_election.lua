-- An attacker holds a deletion back, so that the leader's process never sees its nonce. It delivers
-- the command after that node has lost and regained leadership, when the path has a newer file.
return {
  name = "command-is-held-over-an-election",
  about = "A forwarded command is refused in any other Raft term than the one it was signed in.",
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local path = writer:flush()[1]
    c:settle("1m")
    local attacker, held = c:attacker{ on_path = { leader, writer } }, nil
    attacker:drop{ type = "ForwardApply", for_ = "1s", match = function(fields)
      held = fields
      return true
    end }
    c:go(function() writer:propose{ type = "DeleteFile", path = path } end)
    c:sleep("10s")
    c:check(held and leader:has(path), "the deletion was not held back")

    c:transfer_leader(c:node("writer-3"))
    writer:flush{ path = path }
    c:settle("1m")
    c:transfer_leader(leader)
    c:settle("1m")
    held.type = "ForwardApply"
    local reply = attacker:send(leader, held)
    c:check(reply and reply.code == "apply_failed", "the leader does not refuse the old term")
    c:sleep("5s")
    c:check(writer:has(path), "the newer file is deleted")
  end,
}
