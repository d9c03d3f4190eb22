-- No barrier meets its timeout, so the followers forward barriers for ever and never register their files.
return {
  name = "endless-barriers",
  about = "A proposal that an idle leader is committing for a peer is not a leak.",
  cluster = { writers = 7, readers = 0, release = "arc-27.01" },
  network = { latency = "90ms..100ms" },
  closing = "short",
  expect = { accept = { "arc-27.01" } },
  run = function(c)
    for number = 2, 7 do
      local writer = c:node("writer-" .. number)
      writer:kill{ host = false }
      writer:start{ config = { replication_catchup_barrier_timeout_ms = 1 } }
      c:sleep("5.8s")
      writer:flush{ files = 1 }
    end
  end,
}
