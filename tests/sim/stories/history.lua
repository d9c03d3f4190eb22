-- Scenarios that discard committed entries, by forcing a new cluster or restoring volumes. test_history.c checks them.
local FILE = { bytes = "4KiB" }
local LOST = { identity = "stable", volume = "lost", grace = 0 }
local stories = {}

local function flush_and_settle(c, options)
  local paths = c:flush(options or FILE)
  c:settle("1m")
  return paths
end

-- Isolates writer-2, and then runs `act`, so that writer-2 misses the manifest changes that `act` makes.
local function behind_its_back(c, act)
  c.net:isolate("writer-2")
  act()
  c:sleep("5s")
end

-- Forces a new cluster from writer-2. Other nodes lose their volumes unless they are in `keeps`.
local function force(c, keeps)
  for _, n in ipairs(c:nodes()) do n:kill() end
  c.net:heal()
  c:node("writer-2"):start{ force_new_cluster = true }
  c:sleep("1s")
  for _, n in ipairs(c:nodes()) do
    if n.id == "writer-2" or keeps[n.id] then n:start() else n:replace(LOST) end
  end
  c:sleep("30s")
end

local function kill_and_restore_volumes(c, nodes, name)
  for _, n in ipairs(nodes) do n:kill() end
  for _, n in ipairs(nodes) do n:restore_volume(name) end
end

local function snapshot_all_volumes(c)
  for _, n in ipairs(c:nodes()) do n:snapshot_volume("monday") end
end

-- ---- Forced ----

function stories.unknown_file(c, keeps)
  behind_its_back(c, function() c:node("writer-1"):flush(FILE) end)
  if keeps ~= "nobody" then c:snapshot(keeps) end -- the node's next process then has the file in its manifest
  force(c, { [keeps] = true })
end

-- A writer recovers a file with a non-standard path only from its flush note, which is deleted after registration.
function stories.unknown_odd_file(c)
  behind_its_back(c, function() c:node("writer-1"):flush{ path = "odd/name.parquet" } end)
  force(c, { ["writer-1"] = true })
end

-- A forced new cluster undoes a rewrite. The reader starts checking the rewritten version, which its snapshot lists.
function stories.unknown_rewrite(c)
  local path = flush_and_settle(c)[1]
  behind_its_back(c, function() c:node("writer-1"):rewrite(path) end)
  c:snapshot("reader-1")
  force(c, { ["reader-1"] = true })
  c:check(c:node("reader-1"):has(path), "the reader keeps the version that was undone")
end

-- Both the flush and its rewrite are undone. The writer registers the rewrite again, as a new file.
function stories.unknown_rewritten_file(c)
  behind_its_back(c, function() c:node("writer-1"):rewrite(c:node("writer-1"):flush(FILE)[1]) end)
  force(c, { ["writer-1"] = true })
end

-- The reader removes its undone version when the former one is deleted.
function stories.unknown_version_deleted(c)
  local path = flush_and_settle(c)[1]
  behind_its_back(c, function() c:node("writer-1"):flush{ path = path } end)
  c:node("reader-1"):kill()
  for _, id in ipairs{ "writer-1", "compactor-1" } do c:node(id):replace(LOST) end
  c:node("writer-2"):restart{ force_new_cluster = true, grace = 0 }
  c.net:heal()
  c:sleep("10s")
  c:delete(path)
  c:node("reader-1"):start()
  c:sleep("10s")
end

function stories.unknown_merge(c, keeps)
  flush_and_settle(c, { files = 3, bytes = "4KiB" })
  behind_its_back(c, function() c:compact{ inputs = 3 } end)
  force(c, { [keeps] = true })
end

function stories.uncommitted_deletion(c)
  local path = flush_and_settle(c)[1]
  for _, n in ipairs(c:nodes()) do
    if n.id ~= "writer-1" then n:kill() end
  end
  c:go(function() c:delete(path) end)
  c:sleep("100ms")
  c:check(#c:manifest() == 1, "the deletion is committed")
  c:node("writer-1"):restart{ force_new_cluster = true, grace = 0, down = 0 }
  c:wait(function() return c:leader() ~= nil end, "1s", "it is forced")
  c:check(#c:manifest() == 0, "the forced log's last entry has no effect")
  c:sleep("10s")
end

function stories.two_clusters(c)
  behind_its_back(c, function()
    c:node("writer-2"):restart{ force_new_cluster = true, grace = 0 }
    c:sleep("1s")
    c:node("writer-1"):flush(FILE)
  end)
  c.net:heal()
  c:wait(function() return #c:manifest() == 1 end, "1m", "the clusters are one again")
end

-- Forces a new cluster, and starts `nodes` on full disks, which store the new term but not the snapshot.
local function force_cluster_with_full_disks(c, nodes)
  local forced = c:node("writer-2")
  flush_and_settle(c)
  for _, n in ipairs(nodes) do n:kill() end
  forced:restart{ force_new_cluster = true, grace = 0 }
  c:sleep("3s")
  for _, n in ipairs(nodes) do
    n:disk{ full = true }
    n:start()
  end
  c:sleep("1s")
  return forced
end

function stories.superseded_majority(c)
  local former = { c:node("writer-1"), c:node("reader-1"), c:node("compactor-1") }
  local forced = force_cluster_with_full_disks(c, former)
  c.net:isolate(forced)
  for _, n in ipairs(former) do
    n:kill()
    n:disk{}
    n:start()
  end
  c:sleep("10s")
  c:check(c:leader() == forced, "a log of the former cluster is elected in a term of the new one")
end

function stories.superseded_only_voter(c)
  local former, reader = c:node("writer-1"), c:node("reader-1")
  local forced = force_cluster_with_full_disks(c, { former })
  forced:kill()
  former:kill()
  former:disk{}
  former:start()
  reader:restart{ down = 0, grace = 0 }
  c:sleep("10s")
  c:check(not reader:ready(), "a member of the new cluster follows a leader of the former one")
  forced:start()
  c:sleep("10s")
end

-- Two nodes each force a new cluster. After a restart both lead in one term, until one installs the other's snapshot.
function stories.rivals(c)
  local rivals = c:writers()
  flush_and_settle(c)
  for _, n in ipairs(c:nodes()) do n:kill() end
  c.net:isolate(rivals[1])
  for _, n in ipairs(rivals) do n:start{ force_new_cluster = 2 } end
  c:sleep("1s")
  for _, n in ipairs(rivals) do n:disk{ full = true } end
  c.net:heal()
  c:sleep("1s")
  for _, n in ipairs(rivals) do
    n:kill()
    n:disk{}
  end
  for _, n in ipairs(c:nodes()) do n:start() end
  c:sleep("1m")
  flush_and_settle(c)
end

-- A node started with force_new_cluster sends its first heartbeats in a term in which another node is the leader.
function stories.beside_a_leader(c)
  flush_and_settle(c)
  c:node("writer-1"):restart{ force_new_cluster = true }
  c:sleep("10s")
end

-- Forces the highest cluster generation, so each restart reads a Raft log with the largest possible terms and indexes.
function stories.last_generation(c)
  local writer = c:node("writer-1")
  writer:restart{ force_new_cluster = 10 }
  flush_and_settle(c, { files = 20, bytes = "1KiB" })
  writer:restart()
  c:settle("1m")
  c:check(c:manifest()[1].lsn >= 900000000000, "the cluster is of an earlier generation")
end

function stories.majority_lost(c)
  c:node("writer-1"):replace(LOST)
  c:node("reader-1"):replace(LOST)
  c:node("compactor-1"):replace(LOST)
  c:wait(function() return false end, "10s", "nothing")
end

-- ---- Restored ----

-- With one voter there is nobody to hand over to.
function stories.one_restored(c, log)
  local reader = c:node("reader-1")
  local deleted = flush_and_settle(c)[1]
  c:sleep("31s") -- Arc's releases never fsync: wait until the operating system has written the files
  snapshot_all_volumes(c)
  c:delete(deleted)
  flush_and_settle(c)
  if log == "truncated" then c:truncate_log() end
  kill_and_restore_volumes(c, { reader }, "monday")
  reader:start()
  c:sleep("30s")
  c:check(reader:holds_all(), "the reader gets no entries")
end

-- The only voter is on hold when its followers first hear from it.
function stories.all_restored_at_once(c)
  snapshot_all_volumes(c)
  c:delete(flush_and_settle(c)[1])
  kill_and_restore_volumes(c, c:nodes(), "monday")
  for _, n in ipairs(c:nodes()) do
    if n.id ~= "writer-1" then n:start() end
  end
  c.net:link("writer-1", "all", { latency = "20ms" })
  c:node("writer-1"):start()
  c:sleep("10s")
end

function stories.last_copy_restored(c)
  local writer = c:node("writer-1")
  snapshot_all_volumes(c)
  for _, n in ipairs(c:nodes()) do
    if n ~= writer then n:kill() end
  end
  writer:flush(FILE)
  c:wait(function() return #c:manifest() == 1 end, "1m", "it is committed")
  kill_and_restore_volumes(c, { writer }, "monday")
end

function stories.majority_restored(c, remedy)
  local restored = { c:node("writer-1"), c:node("writer-2"), c:node("compactor-1") }
  local other = c:node("reader-1")
  snapshot_all_volumes(c)
  flush_and_settle(c, { files = 3, bytes = "4KiB" })
  kill_and_restore_volumes(c, restored, "monday")
  if remedy == "force" then other:restart{ force_new_cluster = true, grace = 0 } else c.net:isolate(other) end
  c:sleep("1s")
  for _, n in ipairs(restored) do n:start() end
  c:sleep("10s")
  c.net:heal()
  restored[1]:flush{ files = 5, bytes = "4KiB" }
  c:sleep("10s")
end

-- Two of three voters commit a file. One of them is then restored, and the other loses its volume.
function stories.restored_and_lost(c)
  local behind, restored, lost = c:node("writer-2"), c:node("writer-1"), c:node("reader-1")
  c:node("compactor-1"):stop{ volume = "lost" }
  c:sleep("5s")
  snapshot_all_volumes(c)
  behind:kill()
  restored:flush{ files = 3, bytes = "4KiB" }
  c:wait(function() return #c:manifest() == 3 end, "1m", "the files are committed")
  kill_and_restore_volumes(c, { restored }, "monday")
  lost:replace(LOST)
  restored:start()
  behind:start()
  c:sleep("10s")
  flush_and_settle(c, { files = 4, bytes = "4KiB" })
end

function stories.all_restored(c)
  snapshot_all_volumes(c)
  flush_and_settle(c)
  kill_and_restore_volumes(c, c:nodes(), "monday")
  for _, n in ipairs(c:nodes()) do n:start() end
  c:sleep("10s")
end

-- Arc's releases never call fsync. The operating system writes files out after 30 s, or when the volume is unmounted.
function stories.unsynced(c)
  local reader = c:node("reader-1")
  local path = flush_and_settle(c)[1]
  c:sleep("1ms") -- The reader returns the write before it is killed.
  local while_up = reader:snapshot_volume()
  reader:kill{ host = false }
  local while_down = reader:snapshot_volume()
  reader:restore_volume(while_up)
  c:check(not reader:has(path), "a snapshot has what was not synced")
  reader:restore_volume(while_down)
  c:check(reader:has(path), "a snapshot of an unmounted volume lacks a file")
end

-- ---- Mistakes ----

function stories.mistake(c, which)
  local n, other = c:node("reader-1"), c:node("writer-1")
  local mistakes = {
    up = function() n:restore_volume(n:snapshot_volume()) end,
    of_another = function() n:kill() n:restore_volume(other:snapshot_volume()) end,
    twice = function() n:snapshot_volume("a") n:snapshot_volume("a") end,
    no_name = function() n:restore_volume() end,
    running = function() n:start{ force_new_cluster = true } end,
    generation = function() n:restart{ force_new_cluster = 1 } end,
    force = function() n:restart{ force_new_cluster = true } end,
    empty = function()
      n:replace{ identity = "stable", volume = "lost", grace = 0, start_delay = "1m" }
      c:sleep("1s")
      n:start{ force_new_cluster = true }
    end,
  }
  mistakes[which]()
end

-- The number of writes that these cases discard.
local LOST_COUNTS = {
  unknown_file = 1, unknown_rewrite = 1, unknown_odd_file = 1, unknown_version_deleted = 1, last_copy_restored = 1,
  all_restored = 1, restored_and_lost = 3,
}

return {
  name = "history",
  about = "Forced and restored clusters.",
  params = { story = "", with = "", voters = 5, consensus = "raft" },
  cluster = function(params)
    return { writers = 2, readers = 1, compactors = 1, voters = params.voters, consensus = params.consensus }
  end,
  closing = "short",
  expect = function(params) return { lost = LOST_COUNTS[params.story] } end,
  run = function(c) stories[c.params.story](c, c.params.with) end,
}
