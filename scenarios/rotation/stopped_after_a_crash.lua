-- A writer dies while its files are being copied to the readers. It restarts and is evicted at once, because its
-- host is being drained. The new process has flushed nothing and has no record of unreplicated files, yet the files
-- on its disk are the only copies.
return {
  name = "rotation-stopped-after-a-crash",
  about = "A writer is evicted right after it restarts from a crash. It hands over the files that its previous process stored.",
  phase = 4,
  params = { files = 8, bytes = "256KiB", bandwidth = "4Mbit/s" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "converges", phase3 = "scenario-check", phase2 = "scenario-check" },

  run = function(c)
    local writer = c:node("writer-1")
    c.net:link(writer, "all", { bandwidth = c.params.bandwidth })
    local paths = writer:flush{ files = c.params.files, bytes = c.params.bytes }
    c:wait(function() return #c:manifest() == #paths end, "30s", "the files are registered")
    writer:kill{ host = false }
    c:sleep("1s")
    writer:start()
    c:wait(function() return writer:up() end, "30s", "the writer runs again")
    c:sleep("500ms")
    writer:replace{ identity = "stable", volume = "lost", grace = "1m", start_delay = "5m" }
    c:sleep("4m")
    for _, path in ipairs(paths) do c:check(c:node("reader-1"):has(path), path .. " was lost with its writer") end
  end,
}
