-- Between its leave notice and its next join, a node may come back as any release, so its joins need no second MAC
-- during that time. An on-path attacker exploits this: it blocks the restarted node's first join, and sends the leader
-- a copy with other addresses and no second MAC. The leader accepts that, as it would from an older release. But the
-- node sees its forged record in the log, and corrects it as soon as it gets through.
return {
  name = "security-join-while-away",
  about = "An attacker forges the member record of a node that has left. The node corrects the record within seconds of rejoining.",
  phase = 4,
  params = {},
  -- Joins go to a follower first, whose redirection names the leader's process.
  cluster = { writers = 2, readers = 3, seeds = { "writer-2", "writer-1" } },
  closing = "short",
  breaks = { arc = "no-replay" },

  run = function(c)
    local leader, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { leader, reader } }
    reader:stop{}
    c:sleep("3s")
    local joins = {}
    a:drop{ type = "JoinRequest", from = reader, to = leader, for_ = "10s", match = function(join)
      join.type, join.coord_addr = "JoinRequest", "10.9.9.9:9100"
      join.bound_fetch, join.bound_hmac = false, ""
      joins[#joins + 1] = join
      return true
    end }
    reader:start()
    c:wait(function() return #joins > 0 end, "30s", "a join was captured")
    local function is_admitted(join)
      local reply = a:send(leader, join)
      return reply and reply.type == "JoinResponse" and reply.status == "ok"
    end
    c:check(is_admitted(joins[1]), "the forged join was refused, so the run proves nothing")
    c:sleep("20s")
    for _, join in ipairs(joins) do
      c:check(not is_admitted(join), "the forged join was accepted again")
    end
    c:flush{ files = 2 }
    c:settle("1m")
    c:check(reader:holds_all(), "the cluster still has the forged address for the reader")
  end,
}
