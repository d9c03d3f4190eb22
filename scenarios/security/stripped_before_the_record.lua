-- A node's record says that it signs second MACs, but a receiver may lack that record: the leader before the node's
-- first join, and a follower that was cut off a moment ago and has not noticed. The sender's nonce, which the first MAC
-- covers, says the same.
return {
  name = "security-stripped-before-the-record",
  about = "An attacker strips the second MAC from a new node's join and fetch. Nodes that have no record of the sender refuse both.",
  cluster = { writers = 2, readers = 2, seeds = { "writer-2" }, config = { raft_election_timeout = 5000 } },
  closing = "short",

  run = function(c)
    c:flush{ bytes = "1KiB" }
    c:settle("1m")
    local lagging, attacker = c:node("reader-1"), c:attacker{ on_path = "all" }
    local new = c:add{}
    c.net:partition(lagging, { "writer-1", "writer-2", "reader-2", new })
    attacker:drop{ type = "JoinRequest", from = new, to = c:leader(), for_ = "1s" }

    local join = attacker:capture{ type = "JoinRequest", from = new }
    local stripped = { bound_fetch = false, bound_hmac = "", coord_addr = "10.9.9.9:9100" }
    local reply = attacker:replay(join, { to = c:leader(), fields = stripped })
    c:check(reply and reply.status ~= "ok", "the leader admits a stripped join")

    local fetch = attacker:capture{ type = "FetchFile", from = new }
    reply = attacker:replay(fetch, { to = lagging, fields = { bound_hmac = "" } })
    c:check(reply and reply.code == "auth", "the node that is cut off accepts a stripped fetch")
    attacker:stop()
    c.net:heal()
  end,
}
