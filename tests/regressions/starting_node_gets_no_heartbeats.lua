-- Three readers restart, and follow the leader. No heartbeat reaches them: the clock of one is behind, that of another
-- is ahead, and the peer port of the third is blocked.
return {
  name = "starting-node-gets-no-heartbeats",
  about = "A node that follows a leader does not take all peers for absent.",
  cluster = { writers = 3, readers = 3, voters = 3 },
  closing = "short",
  run = function(c)
    local readers = c:readers()
    for _, reader in ipairs(readers) do reader:stop() end
    c:flush{ files = 5, bytes = "1KiB" }
    readers[1]:clock{ skew = "-6m" }
    readers[2]:clock{ skew = "6m" }
    local attacker = c:attacker{ on_path = { readers[3], "all" } }
    attacker:drop{ to = readers[3] }
    for _, reader in ipairs(readers) do reader:start() end
    c:sleep("8m")
    for _, reader in ipairs(readers) do
      c:check(not reader:holds_all(), reader.id .. " has reached a peer")
      c:check(reader:status().completed_at > 0, reader.id .. " has not walked the manifest")
      c:check(not reader:ready(), reader.id .. " is ready without the files")
    end
  end,
}
