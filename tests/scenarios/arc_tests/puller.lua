-- Restates Arc's tests of pulls that meet a newer version of their file, or its deletion. See _suite.lua.
local steps = require("_steps")
local suite = require("_suite")()

local PAIR = { writers = 1, readers = 1 }

--- Flushes a file that takes the reader about 4 s to download, and returns when the download has begun.
---@param c Cluster
---@return Node reader
---@return string path
local function begin_slow_download(c)
  local reader = c:node("reader-1")
  c.net:link("writer-1", reader, { bandwidth = "64KiB/s" })
  local path = c:flush{ bytes = "256KiB" }[1]
  steps.await(c, "download-acked", reader)
  return reader, path
end

--- Starts the reader with a file to catch up on, which the writer answers for in the given way.
---@param c Cluster
---@param kind string of n:hostile
---@return Node reader
---@return string path
local function catch_up_from_bad_peer(c, kind)
  local reader = c:node("reader-1")
  reader:stop{}
  local path = steps.replicate(c)[1]
  c:truncate_log()
  c:node("writer-1"):hostile{ kind = kind }
  steps.restart_and_walk(c, reader)
  return reader, path
end

suite:source("arc-27.01", "filereplication/puller_pending_1426_test.go", "5643c0b5")

-- A path counts as on its way while it is queued, downloaded, or has an update waiting. The count of such paths stands
-- for Arc's query about one path.
suite:test("TestPullerPending", { writers = 1, readers = 1, config = { replication_pull_workers = 1 } }, function(c)
  local reader, path = begin_slow_download(c)
  c:flush{}
  steps.rewrite(c, path)
  c:sleep("2s")
  c:check(reader:stats().inflight_count == 2, "the running and the queued path count once each")
  c:wait(function() return reader:stats().inflight_count == 0 end, "1m", "no path is pending")
  c:check(steps.is_current(c, reader, path), "the path was pending until its update had arrived")
end)

suite:source("arc-27.01", "filereplication/puller_update_version_test.go", "702d8ef5")

suite:test("TestPullerUpdatedVersionIsNotLostIssue798", PAIR, function(c)
  local reader, path = begin_slow_download(c)
  steps.rewrite(c, path)
  c:sleep("20s")
  c:check(steps.is_current(c, reader, path), "an update of equal size follows the running download")
  c:check(reader:stats().inflight_count == 0, "the puller is idle")
end)

suite:test("TestPullerSequentialSameSizeUpdateIssue798", PAIR, function(c)
  local reader, path = c:node("reader-1"), steps.replicate(c)[1]
  steps.rewrite(c, path)
  c:sleep("5s")
  c:check(steps.is_current(c, reader, path), "an update of equal size replaces a finished download")
  steps.register_again(c, steps.entry(c, path))
  c:sleep("5s")
  c:check(reader:stats().pulled == 2, "each version is downloaded once")
end)

suite:test("TestPullerFailedRefreshRetriesSameVersionIssue798", PAIR, function(c)
  local writer, reader, path = c:node("writer-1"), c:node("reader-1"), steps.replicate(c)[1]
  writer:hostile{ kind = "reset" }
  steps.rewrite(c, path)
  c:sleep("10s")
  c:check(reader:stats().failed == 1, "the download of the update fails")
  writer:hostile()
  steps.register_again(c, steps.entry(c, path))
  c:sleep("5s")
  c:check(steps.is_current(c, reader, path), "the next announcement of that version repeats the download")
end)

suite:test("TestPullerSupersededCatchUpClearsTagIssue798", PAIR, function(c)
  local reader = c:node("reader-1")
  reader:stop{}
  local path = steps.replicate(c, { bytes = "256KiB" })[1]
  c.net:link("writer-1", reader, { bandwidth = "32KiB/s" })
  steps.restart_and_walk(c, reader)
  assert(not reader:ready())
  steps.rewrite(c, path)
  c:wait(function() return reader:ready() end, "1m", "catch-up ends")
  c:check(steps.is_current(c, reader, path), "catch-up has waited for the update")
end)

suite:source("arc-27.01", "filereplication/puller_listed_verdict_test.go", "7400e9a2")

suite:test("TestForceSurvivesAReplacingPlainRequest", PAIR, function(c)
  local reader, path = begin_slow_download(c)
  steps.rewrite(c, path)
  steps.register_again(c, steps.entry(c, path))
  c:sleep("30s")
  c:check(steps.is_current(c, reader, path), "a registration without a change does not cancel the waiting update")
end)

suite:source("arc-27.01", "filereplication/puller_refresh_outcome_test.go", "523e564f")

-- A path is deleted and registered again before the reader has removed its copy.
suite:test("TestVerifyRefreshSkipsTheDownloadOnlyWhenTheLocalCopyMatches", PAIR, function(c)
  local writer, reader = c:node("writer-1"), c:node("reader-1")
  local same, changed = table.unpack(steps.replicate(c, { files = 2 }))
  local entry = steps.entry(c, same)
  writer:propose{ type = "DeleteFile", path = same }
  steps.register_again(c, entry)
  c:sleep("5s")
  c:check(reader:has(same) and reader:stats().pulled == 2, "a copy with the right content stays")
  writer:propose{ type = "DeleteFile", path = changed }
  writer:flush{ path = changed }
  c:sleep("5s")
  c:check(steps.is_current(c, reader, changed), "a copy with other content is replaced")
  c:check(reader:stats().pulled == 3, "that takes one download")
end)

suite:source("arc-26.09", "filereplication/puller_manifest_delete_test.go", "5f8412ea")

suite:test("TestPuller_OnManifestDelete_ClearsRecordedFailureAndDrop", PAIR, function(c)
  local reader, path = catch_up_from_bad_peer(c, "not-found-lie")
  c:sleep("10s")
  c:check(reader:status().catchup_failed == 1 and not reader:ready(), "the failure keeps the gate closed")
  c:delete(path)
  c:sleep("1s")
  c:check(reader:status().catchup_failed == 0 and reader:ready(), "the deletion opens the gate")
end)

suite:test("TestPuller_OnManifestDelete_DuringRealWorkerPull", PAIR, function(c)
  local reader, path = catch_up_from_bad_peer(c, "never-ack")
  c:sleep("1s")
  c:check(not reader:ready(), "the download keeps the gate closed")
  c:delete(path)
  c:sleep("1s")
  c:check(reader:ready(), "the deletion opens the gate before the download ends")
  c:sleep("70s")
  local stats = reader:stats()
  c:check(stats.inflight_count == 0 and stats.failed == 0, "the pull ends after one attempt, and not as a failure")
end)

suite:test("TestPuller_PullCompletingAfterDeleteIsDiscarded", PAIR, function(c)
  local reader, path = begin_slow_download(c)
  c:delete(path)
  c:sleep("20s")
  c:check(reader:sha256(path) == nil, "no copy of the deleted file remains")
  c:check(reader:stats().pulled == 0, "the download does not count")
end)

return suite:scenario("puller")
