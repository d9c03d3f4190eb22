-- Cases in which a cluster must make progress and become quiescent, most of them with unusual settings. The final checks
-- of each run are part of the test.
local cases = {}

-- Each node verifies files nearly all the time, and no two pause at once.
cases.constant_scrub = {
  cluster = { readers = 3, config = { scrub_interval = 1 } },
  storage = { latency = "1ms..10ms" },
  run = function(c) c:flush{ files = 40, bytes = "1KiB" } end,
}

-- Three health intervals are longer than the time between two reconciliations.
cases.frequent_reconciliation = {
  cluster = {
    config = { health_check_interval = 30, ["reconciliation.enabled"] = true, ["reconciliation.schedule"] = "* * * * *" },
    limits = { page_size = 1 },
  },
  storage = { latency = "1s" },
  run = function(c) c:flush{ files = 45, bytes = "1KiB" } end,
}

-- No peer sends the whole file within its time limit, so the reader has to resume at one of them.
cases.short_serve_timeout = {
  cluster = { readers = 1, config = { replication_serve_timeout_ms = 1000 } },
  network = { bandwidth = "1MB/s" },
  run = function(c)
    local path = c:flush{ bytes = "6MB" }[1]
    c:wait(function() return c:node("reader-1"):has(path) end, "5m", "the first reader has the file")
    local reader = c:add{ role = "reader" }
    c:wait(function() return reader:has(path) end, "30s", "a reader with two sources has the file")
  end,
}

-- Proposals arrive in every phase of a stop.
cases.propose_while_stopping = {
  cluster = { writers = 3 },
  run = function(c)
    local writer = c:node("writer-2")
    c:go(function() writer:stop() end)
    for _ = 1, 100 do
      c:go(function() writer:propose{ type = "DeleteFile", path = "db/none" } end)
      c:sleep("500us")
    end
  end,
}

-- Heartbeats are still on their way when the cluster has been quiet for three health intervals.
cases.late_heartbeats = {
  cluster = { readers = 3, config = { health_check_interval = 1 } },
  run = function(c)
    c.net:late("reader-2", "reader-3", "8s")
    c:sleep("5s")
  end,
}

-- The reader becomes stale because of a file that the others have deleted already.
cases.stale_by_deleted_file = {
  cluster = { writers = 3, readers = 1, config = { max_staleness = 1 } },
  run = function(c)
    c:node("writer-1"):hostile{ kind = "not-found-lie", p = 1, for_ = "5s" }
    c:sleep("0s..1s")
    local path = c:node("writer-1"):flush()[1]
    c:sleep("700ms")
    c.net:isolate("reader-1", { for_ = "3s" })
    c:delete(path)
    c:sleep("4s")
  end,
}

-- The walk's announcements fail for lack of memory, and not because it has overrun the queue.
cases.walk_without_memory = {
  cluster = { writers = 1, readers = 1 },
  run = function(c)
    local reader = c:node("reader-1")
    c.net:isolate("reader-1", { for_ = "1s" })
    c:node("writer-1"):hostile{ kind = "not-found-lie", p = 1, for_ = "20s" }
    c:flush{ files = 20, bytes = "1KiB" }
    c:sleep("30s")
    reader:memory{ fail = 0.5, for_ = "60s" }
    c:sleep("60s")
  end,
}

-- A frozen process neither stores a file nor sends a command before it thaws.
cases.frozen = {
  cluster = { writers = 3, config = { raft_election_timeout = 5000 } },
  run = function(c)
    local leader, follower = c:node("writer-1"), c:node("writer-2")
    local path = follower:flush()[1]
    c:settle()
    follower:pause("2s")
    c:go(function() follower:flush{ path = "db/new" } end)
    c:go(function() follower:propose{ type = "DeleteFile", path = path } end)
    c:sleep("1900ms")
    c:check(leader:has(path) and not follower:sha256("db/new"), "nothing happens during the pause")
    c:sleep("2s")
    c:check(not leader:sha256(path) and leader:has("db/new"), "both requests take effect after the pause")
  end,
}

-- A ready node stays ready when it loses a file, even if its first pull of that file fails.
cases.lost_after_catch_up = {
  cluster = { writers = 1, readers = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush()[1]
    c:settle()
    reader:kill()
    reader:start()
    c:wait(function() return reader:ready() end, "10s", "the reader is ready")
    c.net:refuse("writer-1")
    reader:remove(path)
    c:sleep("10ms")
    for _ = 1, 5 do
      reader:query()
      c:sleep("1s")
    end
  end,
}

-- Reconciliation deletes the entry of a lost file, so the readers are no longer stale.
cases.lost_file_reconciled = {
  cluster = { writers = 1, readers = 2, config = { max_staleness = 2, ["reconciliation.enabled"] = true,
    ["reconciliation.manifest_only_dry_run"] = false, ["reconciliation.grace_window_seconds"] = 1,
    ["reconciliation.clock_skew_allowance_seconds"] = 1 } },
  expect = { lost = 1 },
  run = function(c)
    local writer = c:node("writer-1")
    c.net:refuse("writer-1")
    local path = writer:flush()[1]
    c:wait(function() return #c:manifest() == 1 end, "1s", "the file is registered")
    writer:remove(path)
    c:sleep("3s")
    c.net:refuse("writer-1", false)
    for _ = 1, 20 do
      c:reconcile(writer, { act = true })
      c:sleep("1s")
    end
    c:check(#c:manifest() == 0, "the entry is deleted")
  end,
}

local function section(name)
  return function(params) return cases[params.case][name] or {} end
end

return {
  name = "progress",
  about = "A cluster makes progress and becomes quiescent.",
  params = { case = "constant_scrub" },
  cluster = section "cluster",
  network = section "network",
  storage = section "storage",
  expect = section "expect",
  run = function(c) cases[c.params.case].run(c) end,
}
