-- The leader remembers what it has sent to each member. Raft ids are random, so among this many members two are likely
-- to collide in any small table that is indexed by id.
return {
  name = "many-followers-on-slow-links",
  about = "No follower is sent its whole backlog again with every heartbeat.",
  cluster = { writers = 1, readers = 29, voters = 1,
    config = { replication_enabled = false, health_check_interval = 60 } },
  closing = "short",
  expect = { at_most = { never_visible = 61 } },
  run = function(c)
    local leader = c:node("writer-1")
    for _, reader in ipairs(c:readers()) do reader:kill() end
    leader:flush{ files = 60, bytes = 1 }
    c:sleep("1s")
    for _, reader in ipairs(c:readers()) do
      c.net:link(leader, reader, { bandwidth = "10kB/s", oneway = true })
      c:go(function() reader:start() end)
    end
    c:sleep("15s")
    c:go(function() leader:flush{ bytes = 1 } end)
    local last = c:wait_event("file-registered", { count = #c:nodes(), timeout = "3s" })
    c:check(last ~= nil, "a follower has not learned of the new file")
  end,
}
