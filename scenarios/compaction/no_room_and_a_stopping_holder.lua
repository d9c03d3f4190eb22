-- The writer has room for a merged file only in place of its sources. The only holder of that file is stopping, and
-- its volume goes with it. The link is too slow for a verification and a transfer within shutdown_timeout, so the
-- writer must keep the sources.
return {
  name = "compaction-no-room-and-a-stopping-holder",
  about = "A node has no room for both a merged file and its sources, and the only holder of that file is stopping. The node keeps the sources.",
  -- Without retries, the writer tries to make room early in the stop, whatever the seed.
  cluster = { writers = 1, compactors = 1, readers = 0, voters = 1, capacities = { ["writer-1"] = "1MiB" },
    config = { replication_retry_max_attempts = 1 } },
  network = { bandwidth = "70KiB/s" },

  run = function(c)
    local writer = c:node("writer-1")
    local paths = c:flush{ files = 3, bytes = "250KiB" }
    c:settle("2m")
    c:compact{ inputs = 3 }
    c:node("compactor-1"):replace{ identity = "stable", volume = "lost" }
    for _, path in ipairs(paths) do
      c:check(writer:sha256(path) ~= nil, "the writer has removed a source")
    end
  end,
}
