-- One of three writers is away when all readers lose their volumes. If a third reader had taken its
-- vote, no leader could be elected again.
return {
  name = "readers-lost-during-a-restart",
  about = "A writer keeps its vote through a restart, so the writers survive without the readers.",
  cluster = { writers = 3, readers = 4, leader = "writer-1" },
  closing = "short",
  run = function(c)
    c:flush{ files = 2 }
    c:settle()
    for number, writer in ipairs(c:writers()) do
      if number == 2 then writer:kill() else writer:stop() end
      c:sleep("5s..30s")
      c:check(#c:nodes{ votes = true, role = "reader" } == 2, "a third reader has a vote")
      for _, reader in ipairs(c:readers()) do
        reader:replace{ volume = "lost", grace = 0, start_delay = "5s" }
      end
      c:sleep("2s")
      writer:start()
      c:wait(function() return c:leader() ~= nil end, "1m", "the writers elect a leader")
      c:sleep("20s")
      c:flush{ files = 2 }
      c:settle("2m")
    end
  end,
}
