-- Tests the journal and the retries with which a writer of arc-27.01 registers its files
-- (protocol/arc_models/node_outbox.c). writer-1 leads, and writer-2 flushes.
local OLD, NEW = "arc-26.09", "arc-27.01"

---@type table<string, fun(c: replisim.Cluster, writer: replisim.Node)>
local cases = {}

--- Leaves two files on the writer that it could not register. It has lost its leader by then, so no request is in the
--- network.
---@param c replisim.Cluster
---@param writer replisim.Node
---@return string[] paths
local function flush_in_isolation(c, writer)
  c.net:isolate(writer)
  c:sleep("5s")
  local paths = writer:flush{ files = 2 }
  c:sleep("1s")
  return paths
end

---@param c replisim.Cluster
---@param count integer
local function expect_registered(c, count)
  c.net:heal()
  c:sleep("40s")
  c:check(#c:manifest() == count, ("%d files are registered, not %d"):format(#c:manifest(), count))
end

function cases.barrier_too_short(c, writer)
  flush_in_isolation(c, writer)
  writer:restart{ config = { replication_catchup_barrier_timeout_ms = 1 } }
  expect_registered(c, 0)
  writer:restart{ config = { replication_catchup_barrier_timeout_ms = 30000 } }
  expect_registered(c, 2)
end

function cases.stop_keeps_journal(c, writer)
  flush_in_isolation(c, writer)
  writer:stop{ grace = "1m" }
  writer:start{}
  expect_registered(c, 2)
end

function cases.written_back_before_power_loss(c, writer)
  flush_in_isolation(c, writer)
  c:sleep("30s")
  writer:kill{ host = true }
  writer:start{}
  expect_registered(c, 2)
end

function cases.wal_syncs_journal(c, writer)
  writer:restart{ config = { ["wal.enabled"] = true } }
  c:sleep("10s")
  flush_in_isolation(c, writer)
  writer:kill{ host = true }
  writer:start{}
  expect_registered(c, 2)
end

function cases.kill_before_append(c, writer)
  c:go(function() writer:flush{ files = 1 } end)
  c:check(c:wait_event("file-stored", { node = writer }), "the writer stores no file")
  writer:kill{ host = false }
  writer:start{}
  expect_registered(c, 0)
  c:check(#writer:files() == 1, "the file is not on the disk")
end

function cases.missing_file_is_dropped(c, writer)
  writer:remove(flush_in_isolation(c, writer)[1])
  c:sleep("10s")
  expect_registered(c, 1)
end

-- The file is fresh, so only the check after the commit notices that it is gone.
function cases.vanished_file_is_deleted(c, writer)
  c.net:link(writer, "writer-1", { latency = "50ms" })
  writer:remove(writer:flush{ files = 1 }[1])
  c:wait(function() return #c:manifest() == 1 end, "5s", "the file is registered")
  expect_registered(c, 0)
end

function cases.settled_file_stays_deleted(c, writer)
  local path = writer:flush{ files = 1 }[1]
  expect_registered(c, 1)
  writer:kill{ host = false }
  c:node("writer-1"):propose{ type = "DeleteFile", path = path }
  writer:start{}
  expect_registered(c, 0)
end

function cases.roll_back_ignores_journal(c, writer)
  flush_in_isolation(c, writer)
  writer:restart{ release = OLD }
  expect_registered(c, 0)
  writer:restart{ release = NEW }
  expect_registered(c, 2)
end

function cases.upgrade_ignores_older_files(c, writer)
  writer:restart{ release = OLD }
  c:sleep("10s")
  flush_in_isolation(c, writer)
  c:sleep("30s")
  writer:restart{ release = NEW }
  expect_registered(c, 0)
end

function cases.leader_checks_origin(c, writer)
  local function propose(origin)
    return writer:propose{ type = "RegisterFile", path = "db/cpu/a.parquet", size_bytes = 1,
      origin_node_id = origin }
  end
  c:check(propose("reader-1").code == "auth", "the leader accepts another origin")
  expect_registered(c, 0)
end

--- Rewrites two files in isolation, and flushes a third. Meanwhile the leader deletes the first and rewrites the
--- second.
---@param c replisim.Cluster
---@param writer replisim.Node
---@param is_killed boolean
local function rewrite_too_late(c, writer, is_killed)
  local leader = c:node("writer-1")
  local paths = leader:flush{ files = 2 }
  c:settle("1m")
  c.net:isolate(writer)
  for _, path in ipairs(paths) do writer:rewrite(path) end
  writer:flush{ files = 1 }
  leader:propose{ type = "DeleteFile", path = paths[1] }
  leader:rewrite(paths[2])
  local sha256 = leader:sha256(paths[2])
  c:sleep("5s")
  if is_killed then
    writer:kill{ host = false }
    writer:start{}
  end
  expect_registered(c, 2)
  c:check(not writer:has(paths[1]), "the rewrite of the deleted file is still on the disk")
  c:check(writer:sha256(paths[2]) == sha256, "the writer lacks the leader's rewrite")
end

function cases.stale_rewrite_is_refused(c, writer) rewrite_too_late(c, writer, false) end

function cases.journal_keeps_base_of_rewrite(c, writer) rewrite_too_late(c, writer, true) end

-- The restarted writer has not replayed its log, so its manifest shows neither the file nor staged compaction.
function cases.rewrite_before_log_replay(c, writer)
  local leader = c:node("writer-1")
  local path = leader:flush{ files = 1 }[1]
  c:settle("1m")
  c.net:isolate(writer)
  writer:kill{ host = false }
  writer:start{}
  c:sleep("2s")
  writer:rewrite(path)
  leader:propose{ type = "DeleteFile", path = path }
  expect_registered(c, 0)
end

function cases.slow_rewrite_keeps_newer_version(c, writer)
  local leader = c:node("writer-1")
  local path = leader:flush{ bytes = "1KiB" }[1]
  c:settle("1m")
  writer:disk{ slow = "20ms" }
  c:go(function() writer:rewrite(path, { bytes = "20MiB" }) end)
  leader:rewrite(path)
  local sha256 = leader:sha256(path)
  c:wait(function() return writer:sha256(path) == sha256 end, "5s", "the newer version arrives")
  c:every("10ms", function()
    c:check(writer:sha256(path) == sha256, "the stale rewrite has replaced the newer version")
  end)
  c:sleep("10s")
end

function cases.rewrite_awaits_registration(c, writer)
  local path = writer:flush{ files = 1 }[1]
  c:settle("1m")
  c.net:link(writer, "writer-1", { latency = "50ms" })
  for _ = 1, 3 do writer:rewrite(path) end
  local sha256 = writer:sha256(path)
  expect_registered(c, 1)
  c:check(c:manifest()[1].sha256 == sha256, "the last rewrite is not registered")
end

-- The repeated file needs no registration. It is deleted while the rest of its batch is being proposed.
function cases.listed_file_counts_as_registered(c, writer)
  local request = { path = "db/cpu/2026/01/01/00/a.parquet", request_id = 1, bytes = 1000 }
  writer:flush(request)
  c:settle("1m")
  c.net:link(writer, "writer-1", { latency = "50ms" })
  writer:flush{ files = 1, bytes = 100 }
  writer:flush(request)
  writer:flush{ files = 1, bytes = 100 }
  c:wait(function() return #c:manifest() == 2 end, "5s", "the first batch is committed")
  c:node("writer-1"):propose{ type = "DeleteFile", path = request.path }
  expect_registered(c, 2)
end

-- These cases interrupt a flush, remove a file, leave files unregistered, or make a rewrite stale.
local LIMITS = {
  kill_before_append = { refused = 1 },
  stale_rewrite_is_refused = { lost = 1 },
  journal_keeps_base_of_rewrite = { lost = 1 },
  missing_file_is_dropped = { lost = 1 },
  vanished_file_is_deleted = { lost = 1 },
  upgrade_ignores_older_files = { never_visible = 2 },
}

return {
  name = "outbox",
  about = "A writer of arc-27.01 registers exactly the files in its journal that are still on its disk.",
  params = { case = "stop_keeps_journal" },
  cluster = { writers = 3, readers = 1, release = NEW },
  closing = "short",
  expect = function(params) return { accept = { OLD, NEW }, at_most = LIMITS[params.case] } end,
  run = function(c) cases[c.params.case](c, c:node("writer-2")) end,
}
