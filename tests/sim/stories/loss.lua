-- Scenarios that lose the last copy of a committed file, and others that must not count as a loss.
local stories = {}

local function replace_with_empty_volume(n)
  n:replace{ identity = "stable", volume = "lost", grace = 0 }
end

-- Flushes a file that is committed but that the readers cannot fetch.
local function flush_to_writer_only(c)
  local writer = c:node("writer-1")
  for _, n in ipairs(c:readers()) do
    n:stop{}
    c:sleep("1s") -- Arc removes one voter at a time, and needs the other reader's vote to commit that
  end
  local path = writer:flush{}[1]
  c:wait(function() return #c:manifest() == 1 end, "1m", "it is committed")
  return writer, path
end

local function flush_and_settle(c)
  local path = c:flush{}[1]
  c:settle("1m")
  return path
end

function stories.volume(c)
  replace_with_empty_volume((flush_to_writer_only(c)))
end

function stories.volume_late(c)
  local writer = flush_to_writer_only(c)
  c:sleep("999.7ms")
  replace_with_empty_volume(writer)
end

function stories.removed(c)
  local path = flush_and_settle(c)
  for _, n in ipairs(c:nodes{}) do n:remove(path) end
end

function stories.damaged(c)
  local path = flush_and_settle(c)
  for _, n in ipairs(c:nodes{}) do n:corrupt(path) end
end

-- Power fails on the host with the only copy of a file. Release phase2 never calls fsync, so it loses the file.
function stories.power(c)
  local writer = flush_to_writer_only(c)
  writer:kill{ host = true }
end

-- `arc` registers a flushed file even if it has vanished meanwhile.
function stories.absent(c)
  for _, n in ipairs(c:readers()) do n:stop{} end
  c:sleep("10s")
  local path = c:node("writer-1"):flush{}[1]
  c:node("writer-1"):remove(path)
  for _, n in ipairs(c:readers()) do n:start() end
  c:wait(function() return #c:manifest() == 1 end, "5m", "it is committed")
end

function stories.then_deleted(c)
  stories.removed(c)
  c:delete(c:manifest()[1].path)
  c:sleep("5s")
end

function stories.elsewhere(c)
  stories.removed(c)
  local other = c:cluster{ name = "staging", readers = 0 }
  local path = other:flush{}[1]
  other:wait(function() return #other:manifest() == 1 end, "1m", "it is committed")
  other:node("writer-1"):remove(path)
end

-- The readers are stopped, so there is no quorum: the file is removed from the disk before it was ever committed.
function stories.unregistered(c)
  for _, n in ipairs(c:readers()) do n:stop{} end
  local writer = c:node("writer-1")
  local path = writer:flush{}[1]
  c:sleep("1s")
  writer:remove(path)
end

-- The merged file exists on one disk only, although its source files were on three.
function stories.merged_alone(c)
  local paths = c:flush{ files = 3 }
  c:settle("1m")
  for _, n in ipairs(c:readers()) do n:disk{ full = true } end
  c:check(c:compact{ inputs = 3 } ~= nil, "nothing was compacted")
  for _, n in ipairs(c:readers()) do
    for _, path in ipairs(paths) do n:remove(path) end
  end
  replace_with_empty_volume(c:node("writer-1"))
end

-- ---- What c:settle waits for ----

function stories.settles(c)
  stories.removed(c)
  c:settle("1m")
  c:flush{}
  c:go(function() c:node("writer-1"):flush{ files = 20, every = "1s" } end)
  c:settle("1m")
end

function stories.waits_for_the_stopped(c)
  stories.only_down(c)
  for _, n in ipairs(c:readers()) do n:start() end
  c:settle("1m")
end

-- ---- No loss ----

function stories.only_down(c)
  local writer = flush_to_writer_only(c)
  writer:stop{}
end

function stories.comes_back(c)
  local writer, path = flush_to_writer_only(c)
  writer:remove(path)
  c:sleep("1s")
  writer:flush{ path = path, bytes = "1KiB" }
  c:sleep("10s")
end

function stories.volume_moves(c)
  local writer = flush_to_writer_only(c)
  writer:replace{ identity = "new", volume = "keep", grace = 0 }
  c:sleep("10s")
end

function stories.deleted_before(c)
  c:delete(flush_and_settle(c))
  c:sleep("10s")
end

function stories.compacted(c)
  c:flush{ files = 3 }
  c:settle("1m")
  c:check(c:compact{ inputs = 3 } ~= nil, "nothing was compacted")
  c:settle("1m")
end

-- Every copy of a merged file is lost, but an isolated reader that never pulled it still has its source files.
function stories.merged_from_these(c)
  c:flush{ files = 3 }
  c:settle("1m")
  c.net:isolate("reader-2")
  c:check(c:compact{ inputs = 3 } ~= nil, "nothing was compacted")
  replace_with_empty_volume(c:node("writer-1"))
  replace_with_empty_volume(c:node("reader-1"))
end

function stories.never_made(c)
  c:node("writer-1"):propose{ type = "RegisterFile", path = "db/cpu/no.parquet" }
  c:wait(function() return #c:manifest() == 1 end, "1m", "it is committed")
end

-- Makes a request that is committed but gets no second copy, and then destroys the writer's volume.
local function lose_unacknowledged(c, request)
  local writer = c:node("writer-1")
  writer:restart{ config = { flush_needs_second_copy = true } }
  c:settle("1m")
  local path = flush_and_settle(c)
  c:go(function() request(writer, path) end)
  assert(c:wait_event("file-registered", { node = writer }))
  replace_with_empty_volume(writer)
  c:sleep("15s")
end

function stories.unacknowledged(c)
  lose_unacknowledged(c, function(writer) writer:flush{} end)
end

function stories.unacknowledged_overwrite(c)
  lose_unacknowledged(c, function(writer, path) writer:flush{ path = path } end)
end

function stories.unacknowledged_rewrite(c)
  lose_unacknowledged(c, function(writer, path) writer:rewrite(path) end)
end

-- The first attempt of a signed request times out, and the second is acknowledged as a duplicate.
function stories.acknowledged_duplicate(c)
  local writer, request = c:node("writer-1"), { path = "db/cpu/a.parquet", request_id = 1 }
  writer:restart{ config = { flush_needs_second_copy = true } }
  c:settle("1m")
  for _, reader in ipairs(c:readers()) do reader:disk{ write_error = 1, for_ = "11s" } end
  c:check(#writer:flush(request) == 0, "the first attempt was acknowledged")
  c:settle("5m")
  c:check(select(2, writer:flush(request)) == nil, "the second attempt failed")
  for _, node in ipairs(c:nodes()) do node:remove(request.path) end
end

return {
  name = "loss",
  about = "How the last copy of a committed file goes.",
  params = { story = "volume", voters = 1 },
  cluster = function(params) return { writers = 1, readers = 2, voters = params.voters } end,
  closing = "short",
  expect = function(params) return { lost = params.story == "settles" and 1 or nil } end,
  run = function(c) stories[c.params.story](c) end,
}
