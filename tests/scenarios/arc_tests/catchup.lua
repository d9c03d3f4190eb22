-- Restates Arc's tests of the barrier, catch-up and rescans. See _suite.lua.
local steps = require("_steps")
local suite = require("_suite")()

local PAIR = { writers = 1, readers = 1 }
local RESCANS = { writers = 1, readers = 1, config = { replication_reconciliation_interval_seconds = 20 } }
-- Without catch-up a node records no checksums, so its next start with catch-up finds unknown copies.
local UNRECORDED = { writers = 1, readers = 1, config = { replication_catchup_enabled = false } }
local CATCH_UP = { replication_catchup_enabled = true }

--- Stops the reader, and rewrites a file. The reader will learn of that only from a snapshot.
---@param c Cluster
---@param path string
local function rewrite_unnoticed(c, path)
  c:node("reader-1"):stop{}
  steps.rewrite(c, path)
  c:truncate_log()
end

--- Restarts the reader with an unknown copy that it cannot read.
---@param c Cluster
---@return Node reader
---@return string path
local function walk_unreadable_copy(c)
  local reader, path = c:node("reader-1"), steps.replicate(c)[1]
  reader:disk{ read_error = 1 }
  steps.restart_and_walk(c, reader, CATCH_UP)
  c:sleep("10s")
  return reader, path
end

suite:source("arc-27.01", "filereplication/puller_listed_verdict_test.go", "7400e9a2")

-- The disk takes 4 s to read the file.
suite:test("TestCatchUpHashesAnUnverifiedCopy", UNRECORDED, function(c)
  local reader = c:node("reader-1")
  steps.replicate(c, { bytes = "256KiB" })
  steps.restart_and_walk(c, reader, CATCH_UP)
  c:sleep("1s")
  c:check(not reader:ready(), "the gate waits for the hash")
  c:sleep("10s")
  c:check(reader:ready() and reader:stats().pulled == 1, "the copy is accepted without another download")
  steps.restart_and_walk(c, reader)
  c:sleep("1s")
  c:check(reader:ready(), "the next start knows the checksum")
end)

suite:test("TestCatchUpReplacesAStaleUnverifiedCopy", UNRECORDED, function(c)
  local reader, path = c:node("reader-1"), steps.replicate(c)[1]
  reader:corrupt(path, { kind = "flip" })
  steps.restart_and_walk(c, reader, CATCH_UP)
  c:sleep("10s")
  c:check(reader:has(path) and reader:ready(), "an unknown copy with wrong bytes is replaced")
end)

-- The reader cannot read its disk, so it would fail to hash the copy.
suite:test("TestCatchUpDownloadsAKnownStaleCopy", PAIR, function(c)
  local reader, path = c:node("reader-1"), steps.replicate(c)[1]
  rewrite_unnoticed(c, path)
  reader:disk{ read_error = 1 }
  steps.restart_and_walk(c, reader)
  c:sleep("10s")
  c:check(steps.is_current(c, reader, path), "a copy with another recorded checksum is replaced without a hash")
  c:check(reader:stats().pulled == 2, "that takes one download")
end)

suite:test("TestCatchUpGateStaysRedWhileAStaleCopyCannotBeRefreshed", PAIR, function(c)
  local reader, path = c:node("reader-1"), steps.replicate(c)[1]
  local former = reader:sha256(path)
  c:node("writer-1"):hostile{ kind = "not-found-lie" }
  steps.restart_and_walk(c, reader)
  c:sleep("10s")
  c:check(reader:ready(), "a copy with the right recorded checksum needs no peer")
  rewrite_unnoticed(c, path)
  steps.restart_and_walk(c, reader)
  c:sleep("10s")
  c:check(not reader:ready(), "an outdated copy keeps the gate closed")
  c:check(reader:sha256(path) == former, "the outdated copy stays")
end)

suite:test("TestCatchUpChecksAnUnvouchedSelfOriginCopy", UNRECORDED, function(c)
  local writer, path = c:node("writer-1"), steps.replicate(c)[1]
  c:node("reader-1"):hostile{ kind = "not-found-lie" }
  writer:corrupt(path, { kind = "flip" })
  local damaged = writer:sha256(path)
  steps.restart_and_walk(c, writer, CATCH_UP)
  c:sleep("10s")
  c:check(not writer:ready(), "an unknown copy of the node's own file is checked too")
  c:check(writer:sha256(path) == damaged, "it stays while no peer has the file")
end)

suite:test("TestCatchUpUnreadableHashDoesNotDownload", UNRECORDED, function(c)
  local reader = walk_unreadable_copy(c)
  c:check(not reader:ready(), "an unreadable copy keeps the gate closed")
  c:check(reader:stats().pulled == 1, "it is not downloaded again")
end)

suite:test("TestUnreadableHashDoesNotMarkTheRefreshPending", UNRECORDED, function(c)
  local reader, path = walk_unreadable_copy(c)
  local skipped = reader:stats().skipped_local
  steps.register_again(c, steps.entry(c, path))
  c:sleep("5s")
  local stats = reader:stats()
  c:check(stats.skipped_local == skipped + 1 and stats.pulled == 1, "the next registration trusts the size")
end)

-- The disk takes 48 s to read the file, which is longer than the 30 s that a stall may last.
suite:test("TestVerifyLocalCopyIsBoundedByAStall", UNRECORDED, function(c)
  local reader = c:node("reader-1")
  c:flush{ bytes = "3MiB" }
  c:settle("2m")
  steps.restart_and_walk(c, reader, CATCH_UP)
  c:sleep("1s")
  reader:disk{ stuck = "40s" }
  c:sleep("45s")
  c:check(reader:status().catchup_failed == 1, "a hash that stalls is given up")
  steps.restart_and_walk(c, reader)
  c:sleep("55s")
  c:check(reader:ready() and reader:stats().pulled == 1, "a slow hash runs to its end")
end)

suite:test("TestNoCandidatePeerCountsAsFailed", PAIR, function(c)
  local writer, path = c:node("writer-1"), steps.replicate(c)[1]
  c:node("reader-1"):stop{}
  writer:remove(path)
  steps.restart_and_walk(c, writer)
  c:sleep("10s")
  assert(writer:stats().peer_lookup_failure > 0)
  c:check(writer:stats().failed == 1 and not writer:ready(), "a pull without any peer fails, and keeps the gate closed")
end)

suite:source("arc-26.09", "filereplication/selforigin_repull_test.go", "7dcb8f74")

suite:test("TestCatchUpPullsMissingSelfOriginFile", PAIR, function(c)
  local writer, path = c:node("writer-1"), steps.replicate(c)[1]
  writer:remove(path)
  steps.restart_and_walk(c, writer)
  c:check(writer:status().enqueued == 1 and not writer:ready(), "catch-up waits for the node's own missing file")
  c:sleep("10s")
  c:check(writer:has(path) and writer:ready(), "the file comes back from a peer")
end)

suite:test("TestCatchUpSkipsPresentSelfOriginFile", PAIR, function(c)
  local writer = c:node("writer-1")
  steps.replicate(c)
  steps.restart_and_walk(c, writer)
  local status = writer:status()
  c:check(status.enqueued == 0 and status.skipped_local == 1, "the node's own present file is not queued")
  c:sleep("1s")
  c:check(writer:ready() and writer:stats().pulled == 0, "catch-up ends without a download")
end)

suite:test("TestReconciliationWalkPullsMissingSelfOriginFile", RESCANS, function(c)
  local writer, path = c:node("writer-1"), steps.replicate(c)[1]
  writer:remove(path)
  c:wait(function() return writer:has(path) end, "25s", "a rescan fetches the node's own missing file")
  local before = writer:stats()
  c:sleep("25s")
  local after = writer:stats()
  c:check(after.rescans > before.rescans and after.enqueued == before.enqueued, "the next rescan does not queue it")
end)

suite:source("arc-26.09", "filereplication/reconciliation_test.go", "51fcf526")

suite:test("TestPeriodicReconciliationSchedulerRestoresDeletedManifestFile", RESCANS, function(c)
  local reader, path = c:node("reader-1"), steps.replicate(c)[1]
  local before = reader:status()
  reader:remove(path)
  c:wait(function() return reader:has(path) end, "25s", "a rescan fetches the file that vanished")
  local after = reader:status()
  for _, key in ipairs{ "started_at", "completed_at", "entries_walked", "enqueued", "catchup_failed" } do
    c:check(after[key] == before[key], "the rescan leaves " .. key .. " of catch-up alone")
  end
end)

suite:test("TestPeriodicReconciliationDoesNotReopenStartupReadiness", RESCANS, function(c)
  local reader, path = c:node("reader-1"), steps.replicate(c)[1]
  c:node("writer-1"):hostile{ kind = "never-ack" }
  reader:remove(path)
  c:wait(function() return reader:stats().inflight_count == 1 end, "25s", "a rescan queues the file")
  c:sleep("5s")
  c:check(reader:ready() and reader:status().catchup_inflight == 0, "the gate stays open during that download")
end)

suite:source("arc-26.09", "follower_barrier_test.go", "67632955")

suite:test("TestFollowerBarrier_WaitsForBacklogAfterRestart", { writers = 2, readers = 1 }, function(c)
  local reader = c:node("reader-1")
  reader:kill{ host = false }
  c:flush{ files = 50, bytes = 16 }
  c:sleep("3s")
  steps.restart_and_walk(c, reader)
  c:check(reader:status().entries_walked == 50, "catch-up walks all that was committed during the outage")
end)

suite:test("TestFollowerBarrier_TimesOutOnSilentLeader", PAIR, function(c)
  local reader = c:node("reader-1")
  reader:kill{ host = false }
  steps.drop(c, "ForwardApply", reader, c:leader())
  reader:start{ config = { replication_catchup_barrier_timeout_ms = 700 } }
  c:check(c:wait_event("barrier-failed", { node = reader, timeout = "7.7s" }), "the barrier times out")
  c:sleep("1s")
  c:check(reader:ready(), "catch-up goes on without it")
end)

return suite:scenario("catchup", { read = "64KiB/s", pieces = "fine" })
