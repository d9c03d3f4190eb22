-- A firewall between the nodes drops idle connections. Followers talk to each other only in elections, so their
-- connections are dropped, which goes unnoticed until the leader dies. Vote requests are then lost until their senders
-- reconnect. The election is late, and nothing else is affected.
return {
  name = "consensus-firewall-forgets-followers",
  about = "A firewall drops the idle connections between followers, and the leader dies. The election is late, but succeeds.",
  params = { idle = "20s", action = "drop" },
  cluster = { writers = 3, readers = 0 },
  closing = "short",

  run = function(c)
    c.net:firewall("all", "all", { idle = c.params.idle, action = c.params.action })
    c:transfer_leader("writer-2") -- so that the followers have connections to each other
    c:sleep("1s")
    c:transfer_leader("writer-1")
    c:flush{ files = 6, every = "5s" }
    c:settle("1m")
    c:node("writer-1"):kill()
    local since = c:now()
    local paths = c:node("writer-3"):flush{ files = 3 }
    c:wait(function() return c:leader() ~= nil end, "1m", "the others elect a leader")
    c:metric("election_s", c:now() - since)
    c:settle("1m")
    for _, path in ipairs(paths) do c:check(c:node("writer-2"):has(path), "writer-2 lacks " .. path) end
  end,
}
