-- The cases of tests/sim/truth/test_ledger.c. `story` selects one.
local stories = {}

function stories.quiet(c)
  c:flush{ files = 5, bytes = "1KiB", every = "1s" }
  c:settle()
end

-- The followers still answer, so the leader stays. Its entry is overdue from 2 s to 10 s.
function stories.hung_followers(c)
  for _, node in ipairs(c:nodes()) do
    if node ~= c:leader() then node:disk{ stuck = "10s" } end
  end
  c:go(function() c:leader():propose{ type = "DeleteFile", path = "db/absent.parquet" } end)
  c:sleep(20)
end

function stories.writer_cut_off(c)
  c.net:isolate(c:node("writer-1"), { for_ = "20s" })
  c:node("writer-1"):flush{ files = 10, bytes = "1KiB", every = "1s" }
  c:window("later")
  c:sleep(20)
  c:flush{ bytes = "1KiB" }
  c:settle()
end

function stories.reader_down(c)
  c:node("reader-1"):kill()
  c:flush{ bytes = "1KiB" }
  c:sleep(20)
  c:node("reader-1"):start()
  c:settle()
end

-- The readers end at the instant at which the last node gets the write.
function stories.readers_killed(c)
  c:flush{ bytes = "1KiB" }
  c:settle()
  for _, reader in ipairs(c:nodes{ role = "reader" }) do reader:kill() end
end

-- The readers end at the instant at which only one of them has the write.
function stories.readers_killed_early(c)
  c.net:isolate(c:node("reader-2"))
  local path = c:flush{ bytes = "1KiB" }[1]
  c:wait(function() return c:node("reader-1"):has(path) end)
  for _, reader in ipairs(c:nodes{ role = "reader" }) do reader:kill() end
end

function stories.reader_added(c)
  c:flush{ bytes = "1KiB" }
  c:add{ role = "reader" }:disk{ slow = "10s", for_ = "20s" }
  c:sleep(60)
end

function stories.slow_flush(c)
  c:node("writer-1"):disk{ slow = "2s", for_ = "30s" }
  stories.buffered(c)
  c:sleep(30)
end

-- The reader has the small file at once, and refuses queries until it has fetched the large one again.
function stories.gated(c)
  local reader = c:node("reader-1")
  local large = c:flush{ bytes = "2MiB" }[1]
  c:settle()
  reader:kill()
  reader:remove(large)
  c.net:link({ reader }, c:nodes(), { bandwidth = "1Mbit/s" })
  reader:start{ config = { query_gate_on_catchup = true } }
  c:sleep(3)
  c:window("gated")
  c:flush{ bytes = "1KiB" }
  c:settle()
end

function stories.reader_replaced(c)
  c.net:isolate(c:node("reader-1"))
  c:flush{ bytes = "1KiB" }
  c:sleep(c.params.after)
  c:node("reader-1"):replace{ grace = 0 }
  c:sleep(5)
end

function stories.deleted(c)
  c.net:isolate(c:node("reader-1"))
  local path = c:flush{ bytes = "1KiB" }[1]
  c:sleep(c.params.after)
  c:delete(path)
end

-- The reader never gets the two files, only the one that they are merged into.
function stories.merged(c)
  c.net:isolate(c:node("reader-1"), { for_ = "20s" })
  c:flush{ files = 2, bytes = "1KiB" }
  c:sleep(1)
  assert(c:compact{ inputs = 2 })
  c:sleep(40)
end

-- The reader never gets the file, only its rewritten version. The first attempts to rewrite it fail.
function stories.rewritten(c)
  local writer = c:node("writer-1")
  c.net:isolate(c:node("reader-1"), { for_ = "20s" })
  local path = writer:flush{ bytes = "1KiB" }[1]
  c:sleep(1)
  writer:disk{ full = true }
  c:at("15s", function() writer:disk{} end)
  writer:rewrite(path)
  c:sleep(40)
end

local function delete_rows(c, path)
  if c.params.how == "delete" then return c:delete(path) end
  assert(c:node("writer-1"):rewrite(path, { bytes = c.params.how == "rewrite" and 100 or nil }))
end

function stories.rows_deleted(c)
  local path = c:flush { bytes = "1KiB" }[1]
  c:settle()
  c.net:isolate(c:node("reader-1"), { for_ = "20s" })
  delete_rows(c, path)
  c:sleep(60)
end

function stories.merged_rows_deleted(c)
  c:flush { files = 2, bytes = "1KiB" }
  c:settle()
  c.net:isolate(c:node("reader-1"), { for_ = "35s" })
  delete_rows(c, assert(c:compact { inputs = 2 }))
  c:sleep(60)
end

function stories.rows_deleted_while_down(c)
  local path = c:flush { bytes = "1KiB" }[1]
  c:settle()
  c:node("reader-1"):kill { host = false }
  delete_rows(c, path)
  c:sleep(20)
  c:node("reader-1"):start()
  c:sleep(60)
end

-- Arc acknowledges the rewrite, and its only copy is destroyed before it is registered.
function stories.rewrite_lost(c)
  local writer, path = c:node("writer-2"), c:flush { bytes = "1KiB" }[1]
  c:settle()
  c.net:isolate(writer, { for_ = "1s" })
  assert(writer:rewrite(path, { bytes = 100 }))
  writer:replace { grace = 0 }
  c:sleep(60)
end

-- `after` is the share of deletions.
function stories.deleting_clients(c)
  if c.params.stops then c:node("writer-1"):stop() end
  local clients = c:clients { rate = "2/s", bytes = "1KiB", deletes = c.params.after }
  c:wait(function() return clients:status().writes == 60 end)
  clients:stop()
  c:sleep(1)
  c:metric("deletes", clients:status().deletes)
end

function stories.lost(c)
  local writer = c:node("writer-1")
  c.net:isolate(writer)
  writer:flush{ bytes = "1KiB" }
  c:sleep(1)
  writer:replace{ grace = 0 }
  c:sleep(5)
end

function stories.writer_down(c)
  c:node("writer-1"):kill()
  c:sleep(7)
  c:node("writer-1"):start()
  c:sleep(5)
end

function stories.disk_full(c)
  local writer = c:node("writer-1")
  writer:disk{ full = true }
  c:at("7s", function() writer:disk{} end)
  c:flush{ files = 2, bytes = "1KiB", every = "1s" }
  c:sleep(5)
end

function stories.readers_paused(c)
  for _, reader in ipairs(c:readers()) do reader:pause(4) end
  c:sleep(10)
end

function stories.failover(c)
  c:wait(function() return c:primary() end)
  c:primary():kill()
  c:sleep(90)
  c:warn(c:primary().id)
end

function stories.refill(c)
  c:flush{ files = 5, bytes = "1MiB" }
  c:settle()
  c.net:link({ c:node("reader-1") }, c:nodes(), { bandwidth = "4Mbit/s" })
  for _, file in ipairs(c:manifest()) do c:node("reader-1"):remove(file.path) end
  c:node("reader-1"):restart()
  c:settle()
end

-- Ten writes wait in Arc's buffer for 5, 4.5, ... 0.5 s.
function stories.buffered(c)
  local clients = c:clients{ rate = "2/s", bytes = "1KiB" }
  c:wait(function() return clients:status().writes == 10 end)
  clients:stop()
  c:sleep(10)
end

function stories.crash(c)
  local clients, writer = c:clients{ rate = "2/s", bytes = "1KiB" }, c:node("writer-1")
  c:wait(function() return clients:status().writes == c.params.after end)
  writer:kill{ host = false }
  c:sleep(3)
  clients:stop()
  writer:start()
  c:sleep(30)
  c:metric("duplicated", c:node("reader-1"):query().duplicated)
end

-- Only a writer is cut off, and the clients query the readers.
function stories.unqueried(c)
  local sets = {}
  for _, role in ipairs{ "writer", "reader" } do
    sets[role] = c:statefulset{ name = role, role = role, volumeClaimTemplates = {} }
  end
  c:clients{ rate = "1/h", queries = { sets[c.params.queried] } }:stop()
  c.net:isolate(c:node("writer-3"), { for_ = "30s" })
  c:node("writer-1"):flush{ bytes = "1KiB" }
  c:sleep(60)
end

function stories.reader_cut_off(c)
  c:clients{ rate = "1/h" }:stop()
  c.net:isolate(c:node("reader-1"))
  c:flush{ bytes = "1KiB" }
  c:sleep(30)
end

-- The disk of the last writer is stuck. The other writer, if any, answers at once.
function stories.unanswered(c)
  local writers = c:writers()
  c:flush{ bytes = "1KiB" }
  c:settle()
  writers[#writers]:disk{ stuck = "1h" }
  if c.params.clients then
    c:clients{ rate = "2/s", bytes = "1KB" }
  else
    c:at(c:now(), function() writers[#writers]:flush{ bytes = "1KB" } end)
  end
  c:sleep(c.params.after)
end

function stories.paused_under_load(c)
  c:at(c:now(), function() c:flush{ files = 100, bytes = "1KiB", rate = "1/s" } end)
  c:sleep(3)
  c:node("writer-1"):pause(100)
  c:sleep(30)
end

-- The writer acknowledges writes for `after` seconds, and is then down for `down` seconds.
function stories.refused(c)
  local writer = c:node("writer-1")
  c:clients{ rate = "2/s", bytes = "1KiB" }
  c:sleep(c.params.after)
  writer:stop()
  c:sleep(c.params.down)
  if c.params.returns then
    writer:start()
    c:sleep(10)
  end
end

-- One reader crashes, or stops gracefully, and stays down.
function stories.reader_gone(c)
  local reader = c:node("reader-1")
  if c.params.clients then c:clients{ rate = "1/h" }:stop() end
  if c.params.stops then reader:stop() else reader:kill() end
  c:flush{ bytes = "1KiB" }
  c:sleep(5)
end

-- Two sets of clients query one reader each, and one of the readers is paused.
function stories.two_services(c)
  for _, reader in ipairs(c:readers()) do
    c:clients{ rate = "1/h", queries = c:statefulset{ name = reader.id, nodes = { reader } } }:stop()
  end
  c:node("reader-" .. c.params.after):pause(7)
  c:sleep(10)
end

-- The reader is cut off. Ten writes wait in the buffer for up to 5 s.
function stories.buffered_cut_off(c)
  c.net:isolate(c:node("reader-1"))
  stories.buffered(c)
  c:sleep(10)
end

-- The clients query only a StatefulSet that has no pods left.
function stories.nobody_queried(c)
  local readers = c:statefulset{ name = "reader", role = "reader", volumeClaimTemplates = {} }
  c:clients{ rate = "1/h", queries = readers }:stop()
  readers:scale(0)
  c:sleep(60)
  c:flush{ bytes = "1KiB" }
  c:sleep(5)
end

-- Random load and faults, with queries at random moments. Each query prints what it shows of one file:
-- "returned NODE PATH TIME 0", or "missed NODE PATH TIME SINCE". A node can lose what it had in a fault, so "missed"
-- says nothing about the time before SINCE.
function stories.random(c)
  local rng = c.rng
  local paths, is_known, is_deleted, born, since, is_busy = {}, {}, {}, {}, {}, {}
  local is_rewritten = {}
  c.net:link(c:nodes(), c:nodes(), { bandwidth = rng:pick{ "2Mbit/s", "20Mbit/s" }, latency = "1ms..40ms" })

  -- The files of clients are known only from the manifest, so added nodes are not asked for them.
  if c.params.clients then c:clients{ rate = "3/s", arrivals = "poisson", bytes = "1KiB..8KiB", measurement = "mem" } end
  c:every("100ms", function()
    for _, entry in ipairs(c.params.clients and c:manifest() or {}) do
      if entry.path:find("^db/mem/.*/writer%-%d+%-%d+%.parquet$") and not is_known[entry.path] then
        paths[#paths + 1], is_known[entry.path] = { path = entry.path, started = 0 }, true
      end
    end
  end)
  c:every("300ms..2s", function()
    local writer = rng:pick(c:writers())
    local started = c:now()
    local is_stored, stored = pcall(writer.flush, writer, { bytes = "1KiB..100KiB" })
    if is_stored and stored[1] then
      paths[#paths + 1] = { path = stored[1], writer = not c.params.clients and writer.id, started = started }
      print("acknowledged", "-", stored[1], c:now(), 0)
    end
  end)
  c:every("5s..15s", function()
    for _, file in ipairs(paths) do file.may_be_merged = true end
    pcall(c.compact, c, { inputs = "2..4", timeout = "10s" })
  end)
  c:every("2s..6s", function()
    local files, writer = c:manifest(), rng:pick(c:writers())
    -- A rewrite on a node without the file would replace its rows.
    if #files == 0 or not writer:has(files[#files].path) then return end
    is_rewritten[files[#files].path] = true
    pcall(writer.rewrite, writer, files[#files].path)
  end)
  c:every("10s..30s", function()
    local files = c:manifest()
    local path = #files > 0 and files[#files].path
    if path and rng:chance(0.5) then
      for _, file in ipairs(paths) do is_deleted[file.path] = is_deleted[file.path] or file.path == path end
      is_deleted.merge = is_deleted.merge or is_deleted[path] == nil
      pcall(c.delete, c, path)
    end
  end)

  local faults = {
    function(node) c.net:isolate(node, { for_ = "1s..8s" }) end,
    function(node)
      is_busy[node.id] = true
      node:pause(3)
      c:sleep(3.001)
      is_busy[node.id] = false
    end,
    function(node)
      node:kill{ host = rng:chance(0.5) }
      since[node.id] = c:now()
      c:sleep("100ms..6s")
      node:start()
    end,
    function(node)
      node:replace{ identity = "stable", volume = node.role == "reader" and "lost" or "keep", grace = 0 }
      since[node.id] = c:now()
    end,
    function() born[c:add{ role = "reader" }.id] = c:now() + 1 end,
  }
  c:every("2s..8s", function() rng:pick(faults)(rng:pick(c:nodes())) end)

  c:every("5ms..60ms", function()
    local node = rng:pick(c:nodes())
    local file = paths[rng:int(math.max(1, #paths - rng:pick{ 0, 3, 30 }), math.max(1, #paths))]
    if not file or node.role == "compactor" or node.id == file.writer or is_busy[node.id]
      or (born[node.id] or 0) > file.started or is_deleted[file.path] then return end
    local is_listed = false
    for _, entry in ipairs(c:manifest()) do is_listed = is_listed or entry.path == file.path end
    is_known[file.path] = is_known[file.path] or is_listed
    -- A file that has left the manifest was merged, and only a query of everything shows its rows.
    local answer = node:query{ prefix = is_listed and file.path or "" }
    if answer.complete and (is_listed or is_known[file.path] and not is_deleted.merge) then
      print("returned", node.id, file.path, c:now(), 0)
    elseif (answer.gated or is_listed and not is_rewritten[file.path])
      and not (node.role == "writer" and file.may_be_merged) then
      -- A writer of Arc that merges files removes them before the commit. A complete answer needs the current version
      -- of a file, but any version has its rows.
      print("missed", node.id, file.path, c:now(), since[node.id] or 0)
    end
  end)
  c:sleep(c.params.after)
  -- A node that stays down has no samples for the writes after its last stop.
  for _, node in ipairs(c:nodes()) do
    if not node:up() then pcall(node.start, node) end
  end
end

return {
  name = "ledger",
  params = {
    story = "quiet", writers = 1, readers = 2, compactors = 0, gate = false, after = 1,
    wal = false, queried = "reader", clients = false, down = 30, returns = false, stops = false,
    how = "rewrite",
  },
  cluster = function(params)
    return {
      writers = params.writers, readers = params.readers, compactors = params.compactors,
      config = { query_gate_on_catchup = params.gate, ["wal.enabled"] = params.wal,
        ["ingest.max_buffer_age_ms"] = 5000, failover_enabled = true },
    }
  end,
  closing = "short",
  expect = { properties = "report" },
  run = function(c) stories[c.params.story](c) end,
}
