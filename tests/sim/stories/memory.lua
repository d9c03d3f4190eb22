-- Cases in which a node cannot allocate memory for a while, and must make up for it without a restart.
local stories = {}

-- A process that skipped the commands that it cannot apply would keep a different manifest for good.
function stories.apply(c, writer, reader)
  reader:memory{ fail = 1, for_ = "5s" }
  reader:kill()
  reader:start()
  writer:flush{ files = 3 }
  c:sleep("10s")
  c:settle()
  c:check(reader:holds_all(), "the reader has all files")
end

function stories.deletion(c, writer, reader)
  local path = writer:flush()[1]
  c:settle()
  reader:memory{ fail = 1, for_ = "3s" }
  c:delete(path)
  c:wait(function() return reader:sha256(path) == nil end, "10s", "the deleted file is removed")
end

function stories.new_peer(c, _, reader)
  reader:memory{ fail = 1, for_ = "5s" }
  c:add{ role = "writer" }
  c:sleep("6s")
end

-- Some allocation fails in each phase of a flush, also after the file is stored.
function stories.flush(c, writer)
  writer:memory{ fail = 0.2 }
  for _ = 1, 100 do
    pcall(writer.flush, writer, { bytes = "1KiB" })
    c:sleep("20ms")
  end
end

-- In some of these starts, the only allocation that fails is the one that tracks a file for readiness.
function stories.catch_up(c, writer, reader)
  writer:flush{ files = 10, bytes = "1KiB" }
  c:settle()
  for _ = 1, 30 do
    reader:kill()
    reader:start()
    reader:memory{ fail = 0.01, for_ = "1s" }
    c:wait(function() return reader:ready() end, "3m", "the reader is ready")
  end
end

return {
  name = "memory",
  params = { story = "apply" },
  -- With ideal consensus, applying the log never fails, so no start of `catch_up` ends early.
  cluster = function(params) return { readers = 2, consensus = params.story == "catch_up" and "ideal" or "raft" } end,
  closing = "short",
  run = function(c) stories[c.params.story](c, c:node("writer-1"), c:node("reader-1")) end,
}
