-- tests/sim/cluster/compare_unchanged.py runs this with and without `shortcuts`. The disks are slow, so that a pass over
-- the files takes about a second.
local function seconds_until(c, condition)
  local began = c:now()
  c:wait(condition, "60s")
  return c:now() - began
end

return {
  name = "unchanged",
  about = "Walks and rescans take their time, delay new files, and find the files that have vanished.",
  params = { queue = 320, slow = false, latency = "8ms..12ms", threshold = 10000, trailing = 0 },
  cluster = function(params)
    return { writers = 1, readers = 1, release = "arc-26.09", files = { count = 400, bytes = "1KiB" },
      config = { raft_snapshot_threshold = params.threshold, raft_trailing_logs = params.trailing },
      configs = { ["reader-1"] = { replication_reconciliation_interval_seconds = 6,
        replication_queue_size = params.queue } } }
  end,
  storage = function(params) return { latency = params.latency } end,
  closing = "short",
  expect = { accept = { "arc-26.09" } },
  run = function(c)
    local reader, files = c:node("reader-1"), c:manifest()
    c:metric("entries", files[400].lsn - files[1].lsn + 1)
    if c.params.slow then reader:disk{ slow = "1ms" } end
    reader:kill()
    reader:start()
    c:metric("ready", seconds_until(c, function() return reader:ready() end))

    local path = files[380].path
    reader:remove(path)
    c:metric("repaired", seconds_until(c, function() return reader:has(path) end))

    local rescans = reader:stats().rescans
    c:wait(function() return reader:stats().rescans > rescans end, "60s")
    c:sleep("100ms")
    c:flush{ files = 1, bytes = "1KiB" }
    c:metric("copied", seconds_until(c, function() return #reader:files() == 401 end))
    c:settle()
    -- The final checks wait for a long pause between rescans.
    reader:kill()
    reader:start{ config = { replication_reconciliation_interval_seconds = 300 } }
  end,
}
