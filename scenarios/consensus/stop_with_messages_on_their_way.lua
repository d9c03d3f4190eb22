-- Nodes stop in turn while files are being registered, on disks with slow syncs. Closing the log waits for the write
-- in progress, and meanwhile the leader's messages keep arriving. None of them may reach the consensus library once
-- it has begun to free its memory.
return {
  name = "consensus-stop-with-messages-on-their-way",
  about = "Consensus messages keep arriving while a stopping node closes its log. The node drops them and stops cleanly.",
  phase = 3,
  params = { rounds = 4 },
  cluster = { writers = 2, readers = 2 },
  network = { latency = "5ms..20ms" },
  storage = { sync = "20ms..40ms" },
  closing = "short",

  run = function(c)
    for _ = 1, c.params.rounds do
      for _, node in ipairs{ c:node("reader-1"), c:node("writer-2") } do
        c:go(function() c:node("writer-1"):flush{ files = 12, bytes = "100B", every = "10ms" } end)
        c:sleep("150ms..250ms")
        node:restart{ down = "1s" }
        c:settle("1m")
      end
    end
  end,
}
