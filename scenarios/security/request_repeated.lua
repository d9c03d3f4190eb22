-- Signed flushes and a signed deletion are repeated at a writer that is cut off and has missed all of them. It accepts
-- the files, since they are new to it. When it is back, neither may replace the newer version or restore the deleted
-- file. The same holds for a request that a writer accepted without a leader, just before it was killed.
return {
  name = "security-request-repeated",
  about = "Signed flushes and deletions are repeated at other writers and after restarts. Each takes effect only once.",
  cluster = {
    writers = 3,
    readers = 0,
    config = { raft_snapshot_threshold = 4, raft_snapshot_interval = 1, raft_trailing_logs = 4 },
  },
  closing = "short",

  run = function(c)
    local first, second, stale = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    local folder = "db/cpu/2026/04/11/16/"
    local replaced, deleted, killed = folder .. "a.parquet", folder .. "b.parquet", folder .. "c.parquet"
    local function flush(node, path, id)
      node:flush{ path = path, bytes = "1KiB", request_id = id }
      c:sleep("2s")
      return node:sha256(path)
    end

    c.net:isolate(stale)
    flush(first, replaced, 1)
    local newer = flush(second, replaced, 2)
    flush(first, deleted, 3)
    second:propose{ type = "DeleteFile", path = deleted, request_id = 4 }
    flush(stale, replaced, 1)
    flush(stale, deleted, 3)
    if c.rng:chance(0.5) then -- otherwise the restarted process finds the repeated flushes on its disk
      c.net:heal()
      c:settle("2m")
      c.net:isolate(stale)
    end
    flush(stale, killed, 5)
    stale:kill()
    c.net:heal()
    stale:start()
    c:settle("2m")
    c:check(stale:sha256(replaced) == newer, "the repeated flush has replaced the newer version")
    c:check(not stale:has(deleted), "the repeated flush has restored a deleted file")

    -- The log has been compacted meanwhile, so a restarted node knows the requests from its snapshot.
    local again = flush(second, deleted, 6)
    local latest = flush(first, killed, 7)
    c:flush{ files = 10, bytes = "1KiB" }
    for _, node in ipairs{ first, second, stale } do
      node:restart()
      c:settle("2m")
    end
    stale:propose{ type = "DeleteFile", path = deleted, request_id = 4 }
    flush(second, killed, 5)
    c:settle("2m")
    c:check(first:sha256(deleted) == again, "the repeated deletion has removed a newer file")
    c:check(second:sha256(killed) == latest, "a request from before the kill has counted twice")
  end,
}
