-- Restates Arc's tests of the removal of local copies. See _suite.lua.
local steps = require("_steps")
local suite = require("_suite")()

local PAIR = { writers = 1, readers = 1 }

--- Deletes a file while the reader is down, and starts the reader so that it never applies the deletion.
---@param c Cluster
---@param path string
---@return Node reader
local function miss_deletion(c, path)
  local reader = c:node("reader-1")
  reader:stop{}
  c:delete(path)
  c:truncate_log()
  steps.restart_and_walk(c, reader)
  c:sleep("5s")
  assert(reader:sha256(path), "the reader has applied the deletion")
  return reader
end

--- Deletes files with one command.
---@param c Cluster
---@param paths string[]
local function delete_at_once(c, paths)
  local operations = {}
  for index, path in ipairs(paths) do operations[index] = { type = "DeleteFile", path = path } end
  assert(c:leader():propose{ type = "BatchFileOps", ops = operations }.status == "ok")
end

suite:source("arc-27.01", "stale_local_test.go", "2bbe3e23")

suite:test("TestStaleLocalRemovesAMissedDelete", PAIR, function(c)
  local deleted, kept = table.unpack(steps.replicate(c, { files = 2 }))
  local reader = miss_deletion(c, deleted)
  c:sleep("6m")
  c:check(reader:sha256(deleted), "the first pass removes nothing")
  c:sleep("15m")
  c:check(not reader:sha256(deleted), "a later pass removes the deleted file")
  c:check(reader:has(kept), "the registered file stays")
end)

suite:test("TestStaleLocalLeavesFilesNeverSeenRegistered", PAIR, function(c)
  local reader, path = c:node("reader-1"), "db/cpu/2026/01/01/00/unregistered.parquet"
  reader:put(path, 100)
  c:sleep("21m")
  c:check(reader:sha256(path), "a file that was never registered stays")
end)

suite:test("TestStaleLocalKeepsAReplacedFile", PAIR, function(c)
  local path = steps.replicate(c, { bytes = 100 })[1]
  local reader = miss_deletion(c, path)
  c:sleep("6m")
  reader:remove(path)
  reader:put(path, 100)
  c:sleep("15m")
  c:check(reader:sha256(path), "another file of the same path and size stays")
end)

-- The first pass comes 5 minutes after the start.
suite:test("TestStaleLocalConfirmInterval", PAIR, function(c)
  local path = steps.replicate(c)[1]
  local reader = miss_deletion(c, path)
  c:sleep("14m")
  c:check(reader:sha256(path), "the file stays for 9 minutes after the first pass")
  c:sleep("7m")
  c:check(not reader:sha256(path), "a pass after 10 minutes removes it")
end)

suite:source("arc-26.09", "delete_worker_test.go", "1a8e1664")

-- The queue of earlier releases is lowered from 1024 to 16, so that 50 files stand for 3000.
suite:test("TestLocalDeleteNeverDrops", { writers = 1, readers = 1, limits = { delete_queue = 16 } }, function(c)
  delete_at_once(c, steps.replicate(c, { files = 50, bytes = 16 }))
  c:sleep("10s")
  c:check(#c:node("reader-1"):files() == 0, "a burst of deletions removes every copy")
end)

-- The stop begins 10 s after SIGTERM, while the removals still wait for their 500 ms.
suite:test("TestStopDrainsPendingDeletes", PAIR, function(c)
  local reader, paths = c:node("reader-1"), steps.replicate(c, { files = 50, bytes = 16 })
  c:go(function() reader:stop{} end)
  c:sleep("9.9s")
  delete_at_once(c, paths)
  c:wait(function() return not reader:up() end, "5s", "the reader exits")
  c:check(#reader:files() == 0, "the stop removes the waiting copies")
end)

suite:test("TestDeleteWorkerSkipsPathBackInManifest", PAIR, function(c)
  local reader, paths = c:node("reader-1"), steps.replicate(c, { files = 3 })
  local entry = steps.entry(c, paths[2])
  delete_at_once(c, paths)
  steps.register_again(c, entry)
  c:sleep("5s")
  c:check(#reader:files() == 1 and reader:has(entry.path), "only the path that is registered again stays")
end)

suite:test("TestStopBoundsTheDrain", PAIR, function(c)
  local reader, paths = c:node("reader-1"), steps.replicate(c, { files = 2 })
  c:go(function()
    c:sleep("9.8s")
    delete_at_once(c, paths)
    c:sleep("100ms")
    reader:disk{ stuck = "1m" }
  end)
  local seconds = steps.time_stop(c, reader)
  c:check(seconds >= 10 and seconds < 13, "the stop waits 10 s for a disk that hangs, not " .. seconds)
  c:check(#reader:files() == 2, "the copies remain")
end)

return suite:scenario("deletions")
