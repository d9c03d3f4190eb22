-- Restates Arc's tests of registrations, and of their way from a follower to the leader. See _suite.lua.
local steps = require("_steps")
local suite = require("_suite")()

local WRITERS = { writers = 3, readers = 0 }
local LOGGED = { writers = 1, readers = 1, config = { ["wal.enabled"] = true, ["ingest.max_buffer_age_ms"] = 600000 } }

--- Flushes files on a follower whose commands do not reach the leader.
---@param c Cluster
---@param count integer
---@return Node follower
---@return string[] paths
---@return Attacker filter ends the fault with `stop`
local function flush_unregistered(c, count)
  local follower = c:node("writer-2")
  local filter = steps.drop(c, "ForwardApply", follower, c:leader())
  local paths = follower:flush{ files = count }
  c:sleep("1s")
  return follower, paths, filter
end

--- Requires that a path is not committed for the rest of the run.
---@param c Cluster
---@param path string
local function forbid_entry(c, path)
  c:always(path .. " is not registered", function() return steps.entry(c, path) == nil end)
end

suite:source("arc-27.01", "registration_outbox_test.go", "09b2fd85")

-- A starting writer flushes the rows of its write-ahead log before it has a cluster. A small buffer makes it do so
-- during the replay.
suite:test("TestOutboxRegistersFilesFlushedBeforeHandOff", LOGGED, function(c)
  local writer = c:node("writer-1")
  local clients = c:clients{ rate = "1/s" }
  c:sleep("3s")
  clients:stop()
  writer:kill{ host = false }
  writer:start{ config = { ["ingest.max_buffer_size"] = 1000 } }
  c:sleep("1m")
  local paths = writer:files()
  assert(#paths > 0)
  for _, path in ipairs(paths) do
    local entry = steps.entry(c, path)
    c:check(entry and entry.origin_node_id == writer.id, "the replayed file is registered by its writer")
  end
end)

-- The queue of earlier releases is lowered from 4096 to 16, so that 100 files stand for 10,000.
suite:test("TestOutboxDropsNothingInSteadyState", { writers = 3, readers = 0, limits = { registrar_queue = 16 } }, function(c)
  c.net:link("writer-2", c:leader(), { latency = "20ms" })
  c:node("writer-2"):flush{ files = 100, bytes = 16 }
  c:sleep("10s")
  c:check(#c:manifest() == 100, "a burst loses no registration")
end)

suite:test("TestOutboxJournalSurvivesACrash", WRITERS, function(c)
  local follower, paths, filter = flush_unregistered(c, 1)
  follower:kill{ host = false }
  filter:stop()
  follower:start{}
  c:wait(function() return steps.entry(c, paths[1]) end, "30s", "the next process registers the file")
end)

suite:test("TestOutboxRetriesEveryFailure", WRITERS, function(c)
  local follower, paths, filter = flush_unregistered(c, 1)
  c:sleep("10s")
  c.net:isolate(follower, { for_ = "10s" })
  c:sleep("10s")
  filter:stop()
  c:wait(function() return steps.entry(c, paths[1]) end, "30s", "the file is registered after several failures")
end)

suite:test("TestOutboxRemovesTheEntryOfAFreshFileDeletedBeforeItsCommit", WRITERS, function(c)
  local follower = c:node("writer-2")
  c.net:link(follower, c:leader(), { latency = "50ms" })
  local path = follower:flush{}[1]
  follower:remove(path)
  c:wait(function() return steps.entry(c, path) end, "5s", "a new file is registered without a check")
  c:sleep("5s")
  c:check(steps.entry(c, path) == nil, "the check after the commit deletes the entry")
end)

suite:test("TestOutboxSkipsFilesGoneOrRewritten", WRITERS, function(c)
  local follower, paths, filter = flush_unregistered(c, 3)
  follower:kill{ host = false }
  filter:stop()
  follower:remove(paths[1])
  follower:corrupt(paths[2], { kind = "truncate" })
  forbid_entry(c, paths[1])
  forbid_entry(c, paths[2])
  follower:start{}
  c:wait(function() return steps.entry(c, paths[3]) end, "30s", "only the unchanged file is registered")
end)

suite:test("TestOutboxRechecksTheFileBeforeEachRetry", WRITERS, function(c)
  local follower, paths, filter = flush_unregistered(c, 2)
  follower:remove(paths[1])
  c:sleep("10s")
  filter:stop()
  forbid_entry(c, paths[1])
  c:wait(function() return steps.entry(c, paths[2]) end, "30s", "the retry registers the remaining file")
end)

suite:test("TestOutboxRemovesTheEntryOfAFileThatVanishedDuringCommit", WRITERS, function(c)
  local follower, paths, filter = flush_unregistered(c, 1)
  follower:kill{ host = false }
  filter:stop()
  follower:start{}
  c:wait(function() return steps.entry(c, paths[1]) end, "30s", "the next process registers the file")
  follower:remove(paths[1])
  c:sleep("5s")
  c:check(steps.entry(c, paths[1]) == nil, "the check after the commit deletes the entry")
end)

-- The writer gets no answer, but finds the entry in its manifest.
suite:test("TestOutboxDoesNotReRegisterAKnownFile", WRITERS, function(c)
  local follower = c:node("writer-2")
  steps.drop(c, "ForwardApplyAck", c:leader(), follower)
  local path = follower:flush{}[1]
  c:sleep("1s")
  local index = steps.entry(c, path).lsn
  c:sleep("30s")
  c:check(steps.entry(c, path).lsn == index, "the file is registered once")
end)

-- The file is deleted while its writer is down, so the writer still has it at its start.
suite:test("TestOutboxAcksAreDurable", { writers = 3, readers = 0, config = { ["wal.enabled"] = true } }, function(c)
  local follower = c:node("writer-2")
  local path = follower:flush{}[1]
  c:settle("1m")
  follower:kill{ host = true }
  c:delete(path)
  c:truncate_log()
  forbid_entry(c, path)
  follower:start{}
  c:sleep("30s")
end)

-- The stop may take 2 s for the worker, 2 s for a last pass, and 1 s more.
suite:test("TestOutboxStopIsBounded", WRITERS, function(c)
  local follower, paths, filter = flush_unregistered(c, 1)
  c:check(steps.time_stop(c, follower) <= 5, "the stop does not wait for the registration")
  filter:stop()
  follower:start{}
  c:wait(function() return steps.entry(c, paths[1]) end, "30s", "the next process registers the file")
end)

suite:test("TestOutboxStopRegistersTheFinalFlush", LOGGED, function(c)
  local clients = c:clients{ rate = "1/s" }
  c:sleep("3s")
  clients:stop()
  assert(#c:manifest() == 0)
  c:node("writer-1"):stop{}
  c:check(#c:manifest() == 1, "the last buffer is registered before the writer exits")
end)

suite:source("arc-26.09", "file_registrar_test.go", "f2373e7f")

-- Single registrations would need 10 s for these files.
suite:test("TestCoordinatorFileRegistrar_StopAppliesEveryQueuedFile", WRITERS, function(c)
  local writer = c:node("writer-1")
  c.net:link(writer, { "writer-2", "writer-3" }, { latency = "50ms" })
  c:go(function() writer:stop{} end)
  c:sleep("9.5s")
  assert(#writer:flush{ files = 100, bytes = 16 } == 100)
  c:sleep("6s")
  c:check(#c:manifest() == 100, "the stop registers the whole queue")
end)

suite:source("arc-26.09", "forward_conn_refresh_test.go", "8f85e49d")

-- The leader closes a connection that is idle for 30 s.
suite:test("TestGetOrDialLeader_RedialsAnIdleConnection", WRITERS, function(c)
  local follower = c:node("writer-2")
  follower:flush{}
  c:sleep("40s")
  follower:flush{}
  c:sleep("1s")
  c:check(#c:manifest() == 2, "a registration after a long pause uses a new connection")
end)

return suite:scenario("registration")
