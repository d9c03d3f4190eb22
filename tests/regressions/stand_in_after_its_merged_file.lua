-- A reader fails to get a merged file, and asks for its sources. The merged file arrives between two of those attempts.
return {
  name = "stand-in-after-its-merged-file",
  about = "A node stops asking for the sources of a merged file once it has that file.",
  cluster = { writers = 1, readers = 2, limits = { rescan_s = 2 },
    config = { replication_retry_max_attempts = 5, raft_trailing_logs = 0 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    reader:kill{ host = false }
    c:flush{ files = 2, bytes = 1000 }
    local output = assert(c:compact{ inputs = 2 })
    c:sleep("2s")
    c:truncate_log() -- The reader then never sees the sources registered.
    c:sleep("1s")
    local holders = { c:node("writer-1"), c:node("reader-1") }
    for _, holder in ipairs(holders) do holder:hostile{ kind = "not-found-lie" } end
    reader:replace{ identity = "stable", volume = "lost" }
    c:wait(function() return reader:stats().failed > 0 end, "1m", "the pull of the merged file fails")
    for _, holder in ipairs(holders) do holder:hostile(nil) end
    c:wait(function() return reader:has(output) end, "1m", "the merged file arrives")
    local _, path = c:wait_event("download-begin", { node = reader, timeout = "10s" })
    c:check(path == nil, "the reader still asks for a source")
  end,
}
