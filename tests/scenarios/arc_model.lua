-- Checks the models of Arc's releases, one fact a run: replisim run arc_model.lua --set release=arc --set "fact=...".
-- Without a fact, the facts are listed with the releases for which they hold. Arc violates properties in most of these
-- runs, so a fact holds if its function returns, and the run then records the metric fact_holds.
local ALL, LATE, EARLY = "phase2 phase3 arc arc-26.09", "arc arc-26.09", "phase2 phase3"
local facts, names = {}, {}

local function fact(name, releases, cluster, run)
  facts[name], names[#names + 1] = { releases = releases, cluster = cluster, run = run }, name
end

local function voters(c)
  local ids = {}
  for _, node in ipairs(c:nodes{ votes = true }) do ids[#ids + 1] = node.id end
  return table.concat(ids, " ")
end

local function measure_stop_seconds(c, node)
  local began = c:now()
  node:stop{}
  return c:now() - began
end

-- Returns whether a reader receives a new file after `disturb` has acted on it.
local function keeps_up(c, disturb)
  local reader = c:node("reader-1")
  disturb(reader)
  c:sleep("40s")
  local path = c:leader():flush{}[1]
  c:sleep("30s")
  return reader:has(path)
end

local function restart_with_latency(c, latency)
  return function(reader)
    reader:stop{}
    c.net:link(reader, c:writers(), { latency = latency })
    reader:start{}
  end
end

-- Returns whether a restarted reader applies a deletion that was committed 40 log entries before its restart.
local function sees_old_deletion(c)
  local reader, path = c:node("reader-1"), c:flush{}[1]
  c:settle("1m")
  reader:kill{ host = false }
  c:delete(path)
  c:flush{ files = 40, every = "200ms" }
  reader:start{}
  c:sleep("1m")
  return not reader:has(path)
end

fact("every node votes, whatever voters says", "phase2 phase3 arc", { writers = 2, readers = 5, voters = 1 }, function(c)
  assert(#c:nodes{ votes = true } == 7, voters(c))
end)

fact("every writer votes, and nobody else", "arc-26.09", { writers = 6, readers = 2, voters = 1 }, function(c)
  assert(#c:nodes{ votes = true } == 6 and #c:nodes{ votes = true, role = "writer" } == 6, voters(c))
end)

fact("a follower that stops is removed", ALL, { writers = 3, readers = 0 }, function(c)
  c:node("writer-3"):stop{}
  c:sleep("1s")
  c:node("writer-2"):stop{}
  c:flush{}
  c:sleep("10s")
  assert(voters(c) == "writer-1" and #c:manifest() == 1, voters(c))
end)

fact("after a stop from the top only the last node can lead", ALL, { writers = 3, readers = 0 }, function(c)
  for ordinal = 3, 1, -1 do
    c:node("writer-" .. ordinal):stop{}
    c:sleep("1s")
  end
  c:node("writer-2"):start{}
  c:node("writer-3"):start{}
  c:sleep("1m")
  assert(c:leader() == nil)
  c:node("writer-1"):start{}
  c:sleep("1m")
  assert(c:leader() ~= nil)
end)

fact("an operator can remove a crashed voter", ALL, { writers = 3, readers = 0 }, function(c)
  c:node("writer-3"):kill{}
  c:sleep("5m")
  assert(#c:nodes{ votes = true } == 3, voters(c))
  c:leader():propose{ type = "RemoveNode", node_id = "writer-3" }
  c:sleep("5s")
  assert(voters(c) == "writer-1 writer-2", voters(c))
end)

fact("a node that consensus cannot reach gets a vote", ALL, { writers = 1, readers = 0 }, function(c)
  local added = c:add{ role = "writer" }
  local attacker = c:attacker{ on_path = { "writer-1", added } }
  attacker:drop{ type = "AppendEntries" }
  attacker:drop{ type = "RequestVote" }
  c:sleep("30s")
  assert(c:leader() == nil)
end)

fact("a leader on an empty volume is the same voter", ALL, { writers = 2, readers = 0 }, function(c)
  c:flush{ files = 3 }
  c:settle("1m")
  c:leader():replace{ identity = "stable", volume = "lost", start_delay = "5s" }
  c:sleep("1m")
  assert(c:leader() == c:node("writer-2") and #c:nodes{ votes = true } == 2, voters(c))
end)

fact("a follower on an empty volume gets the log without an election", ALL, { writers = 3, readers = 0 }, function(c)
  local node = c:node("writer-3"):replace{ identity = "stable", volume = "lost", grace = 0, start_delay = "5s" }
  c:always("the leader stays", function() assert(c:leader() == c:node("writer-1")) return true end, { every = "50ms" })
  c:sleep("20s")
  local path = c:flush{}[1]
  c:sleep("5s")
  assert(node:has(path) and #c:nodes{ votes = true } == 3, voters(c))
end)

fact("readers on empty volumes do not disturb a single writer", "arc-26.09", { writers = 1, readers = 6 }, function(c)
  c:flush{ files = 3 }
  c:settle("1m")
  c:always("the leader stays", function() return assert(c:leader() ~= nil) end, { every = "50ms" })
  for _, reader in ipairs(c:readers()) do reader:replace{ identity = "stable", volume = "lost", grace = 0 } end
  c:flush{ files = 20, every = "1ms" }
  c:sleep("5s")
  for _, reader in ipairs(c:readers()) do assert(reader:holds_all(), reader.id) end
end)

fact("a new name on the old volume is a new voter", ALL, { writers = 3, readers = 0 }, function(c)
  c:leader():replace{ identity = "new", volume = "keep", start_delay = "10s" }
  c:sleep("1m")
  c:node("writer-2"):kill{}
  c:sleep("30s")
  assert(c:leader() == nil, "two of four voters elected a leader")
end)

local SMALL = { writers = 3, readers = 1 }

fact("a stop begins 10 s after SIGTERM", LATE, SMALL, function(c)
  local took = measure_stop_seconds(c, c:node("reader-1"))
  assert(took >= 10 and took < 11, took)
end)

fact("a file that is flushed after SIGTERM is replicated", LATE, SMALL, function(c)
  local writer = c:node("writer-2")
  c:go(function() writer:stop{} end)
  c:sleep("5s")
  local path = writer:flush{}[1]
  c:sleep("1s")
  assert(c:now() < 10 and c:node("reader-1"):has(path))
end)

fact("a node at a new address joins again", ALL, { writers = 2, readers = 0 }, function(c)
  c:leader():replace{ identity = "stable", volume = "keep", grace = 0, start_delay = "5s" }
  c:sleep("1m")
  assert(c:node("writer-2"):members()["writer-1"] == "healthy")
end)

fact("a terminating leader keeps its connections without its DNS name", LATE, {
  writers = 3, readers = 0, advertise = "name",
}, function(c)
  local leader = c:leader()
  c:statefulset{ name = "db", dns_delay = 1 }
  c:sleep("5s")
  leader:delete_pod()
  c:sleep("9s")
  assert(c:leader() == leader)
end)

fact("a stop begins at once", EARLY, SMALL, function(c)
  assert(measure_stop_seconds(c, c:node("reader-1")) < 1)
end)

fact("a short grace period leaves no time for a leave notice", LATE, SMALL, function(c)
  c:node("writer-3"):stop{ grace = "9s" }
  c:sleep("10s")
  assert(#c:nodes{ votes = true, role = "writer" } == 3, voters(c))
end)

local SNAPSHOTS = { raft_snapshot_threshold = 5, raft_snapshot_interval = 1 }

fact("the log is kept behind a snapshot", LATE, { writers = 3, readers = 1, config = SNAPSHOTS }, function(c)
  assert(sees_old_deletion(c))
end)

fact("raft_trailing_logs shortens the kept log", "arc", {
  writers = 3, readers = 1, config = { raft_snapshot_threshold = 5, raft_snapshot_interval = 1, raft_trailing_logs = 5 },
}, function(c)
  assert(not sees_old_deletion(c))
end)

fact("a pause of 11 s is survived, and one of 12 s is not", LATE, SMALL, function(c)
  assert(keeps_up(c, function(reader) reader:pause("11s") end))
  assert(not keeps_up(c, function(reader) reader:pause("12s") end))
end)

fact("the handshake fails above 100 ms each way", LATE, SMALL, function(c)
  assert(keeps_up(c, restart_with_latency(c, "95ms")))
  assert(not keeps_up(c, restart_with_latency(c, "105ms")))
end)

fact("an open connection needs no handshake", LATE, SMALL, function(c)
  assert(keeps_up(c, function(reader) c.net:link(reader, c:writers(), { latency = "150ms" }) end))
end)

fact("there is no handshake", EARLY, SMALL, function(c)
  assert(keeps_up(c, restart_with_latency(c, "150ms")))
  assert(keeps_up(c, function(reader) reader:pause("20s") end))
end)

fact("a fresh reader has replayed a short log when it becomes ready", LATE, SMALL, function(c)
  c:flush{ files = 10 }
  c:settle("1m")
  local reader = c:add{ role = "reader" }
  c:wait(function() return reader:ready() end, "1m")
  assert(#reader:files() == 10, #reader:files())
end)

fact("a restart after a crash waits for the leader's backoff", LATE, SMALL, function(c)
  local reader = c:node("reader-1")
  reader:kill{ host = false }
  local path = c:flush{}[1]
  c:sleep("15s")
  reader:start{}
  c:sleep("5s")
  assert(not reader:has(path) and reader:ready() == (reader.release == "arc"))
  c:sleep("2s")
  assert(reader:has(path) and reader:ready())
end)

fact("catch-up begins before a log of 64 files is applied, but not always", "arc", SMALL, function(c)
  local reader, early_count = c:node("reader-1"), 0
  c:flush{ files = 64 }
  for _ = 1, 12 do
    reader:stop{}
    c:sleep("1s")
    reader:start{}
    c:wait(function() return reader:ready() end, "1m")
    if reader:status().entries_walked < 64 then early_count = early_count + 1 end
  end
  assert(early_count > 0 and early_count < 12, early_count)
end)

fact("failed handshakes block the port after the link has recovered", LATE, SMALL, function(c)
  local function restart_behind(latency)
    return function(reader)
      restart_with_latency(c, latency)(reader)
      c:sleep("15s")
      c.net:heal()
    end
  end
  assert(keeps_up(c, restart_behind("150ms")))
  assert(not keeps_up(c, restart_behind("250ms")))
end)

fact("a promotion does not list a primary that has left", ALL, { writers = 3, readers = 0 }, function(c)
  c:leader():stop{}
  for _ = 1, 30 do
    c:sleep("1s")
    assert(c:node("writer-2"):members()["writer-1"] == nil)
  end
end)

local RECONCILED = { writers = 1, readers = 1, config = { ["reconciliation.enabled"] = true } }

fact("reconciliation needs a leader only from 27.01", "arc-26.09 arc-27.01", RECONCILED, function(c)
  local reader = c:node("reader-1")
  c:flush{}
  c:settle("1m")
  assert(not c:reconcile(reader).aborted)
  c:leader():kill{}
  c:sleep("30s")
  assert(c:reconcile(reader).aborted == (reader.release == "arc-27.01"))
end)

-- reader-2 keeps the old release, so that reader-1 can return to it. Hashing all files takes 20 s.
local UPGRADING = {
  writers = 1, readers = 2, files = { count = 40, bytes = "1GiB" },
  releases = { ["reader-1"] = "arc-26.09", ["reader-2"] = "arc-26.09" },
}

---@param c Cluster
---@param release string
---@return number seconds until reader-1 has caught up
local function restart_as(c, release)
  local reader = c:node("reader-1")
  reader:restart{ release = release }
  local began = c:now()
  c:wait(function() return reader:ready() end, "1m", "reader-1 has caught up")
  return c:now() - began
end

fact("each file is hashed at the first start that finds it", "arc-27.01", UPGRADING, function(c)
  assert(restart_as(c, "arc-27.01") > 19)
  assert(restart_as(c, "arc-27.01") < 2)
  restart_as(c, "arc-26.09")
  c:flush{ files = 10, bytes = "1GiB" }
  c:settle("5m")
  local seconds = restart_as(c, "arc-27.01")
  assert(seconds > 4.9 and seconds < 7, seconds)
end)

fact("only the first start finds damage in place", "arc-27.01", UPGRADING, function(c)
  local reader, path = c:node("reader-1"), c:flush{}[1]
  c:settle("1m")
  for _, is_found in ipairs{ true, false } do
    reader:corrupt(path, { kind = "flip" })
    restart_as(c, "arc-27.01")
    assert(reader:has(path) == is_found)
  end
end)

-- reader-1 is down while the files are deleted, and then gets a snapshot.
---@param c Cluster
---@param paths string[]
---@param start table options of its next start
---@return Node
local function miss_deletions(c, paths, start)
  local reader = c:node("reader-1")
  reader:stop{}
  for _, path in ipairs(paths) do c:delete(path) end
  c:truncate_log()
  reader:start(start)
  return reader
end

local PAIR = { writers = 1, readers = 1 }

fact("the sweep removes a recorded copy after 15 to 20 minutes", "arc-27.01", PAIR, function(c)
  local paths = c:flush{ files = 2 }
  c:settle("1m")
  c:node("reader-1"):put("db/cpu/unregistered.parquet", "1KiB")
  local reader = miss_deletions(c, { paths[1] }, {})
  c:sleep("899s")
  assert(#reader:files() == 3)
  c:sleep("302s")
  assert(#reader:files() == 2 and not reader:has(paths[1]))
end)

fact("the sweep leaves a copy that was stale before the upgrade", "arc-27.01",
  { writers = 1, readers = 1, releases = { ["reader-1"] = "arc-26.09" } }, function(c)
  local paths = c:flush{}
  c:settle("1m")
  local reader = miss_deletions(c, paths, { release = "arc-27.01" })
  c:sleep("21m")
  assert(#reader:files() == 1)
end)

for name, case in pairs{
  ["a fraction of 1 lets the sweep remove all copies"] = { { stale_local_sweep_max_fraction = 1 }, 0 },
  ["the sweep can be turned off"] = { { stale_local_sweep_max_fraction = 1, stale_local_sweep = false }, 1000 },
} do
  fact(name, "arc-27.01", { writers = 1, readers = 1, files = { count = 1000, bytes = "1KiB" } }, function(c)
    local reader = miss_deletions(c, c:node("reader-1"):files(), { config = case[1] })
    c:sleep("21m")
    assert(#reader:files() == case[2], #reader:files())
  end)
end

return {
  name = "arc-model",
  about = "The models of Arc's releases do what was measured in Arc or read in its source.",
  params = { fact = "" },
  cluster = function(params) return facts[params.fact] and facts[params.fact].cluster or {} end,
  closing = "short",
  run = function(c)
    if c.params.fact ~= "" then
      facts[c.params.fact].run(c)
      return c:metric("fact_holds", 1)
    end
    for _, name in ipairs(names) do
      for release in facts[name].releases:gmatch("%S+") do print(("fact %s %s"):format(release, name)) end
    end
  end,
}
