-- The origin's host is gone, and all nodes know that. Arc asks the origin first regardless of its health, so each file
-- costs a new reader a dial timeout before another peer is asked.
return {
  name = "reference-dead-origin-first",
  about = "Arc connects first to an origin that is known to be dead, which costs ten seconds per file. "
    .. "`current` asks healthy peers first.",
  params = { files = 20 },
  cluster = { writers = 3, readers = 0, config = { replication_pull_workers = 1 } },
  closing = "short",
  breaks = { ["phase3.."] = "liveness" },
  source = "Stays in 27.01: coordinator.go, the resolver in startFilePullerLocked.",

  run = function(c)
    c:node("writer-1"):flush{ files = c.params.files }
    c:settle("1m")
    c:node("writer-1"):kill{ host = true }
    c:sleep("1m")
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:holds_all() end, "90s", "the new reader has all files")
  end,
}
