-- Scenarios with nodes that lag for a known time, and with transfers that are wasted.
local stories = {}

local function flush_and_settle(c, options)
  local paths = c:flush(options or { files = 5 })
  c:settle("1m")
  return paths
end

-- A reader is cut off for ten minutes, while the same files are rewritten repeatedly.
function stories.rewritten(c)
  local writer, reader = c:node("writer-1"), c:node("reader-2")
  c.net:isolate(reader)
  local paths = writer:flush{ files = 5 }
  for _ = 1, 10 do
    c:sleep("60s")
    for _, path in ipairs(paths) do writer:rewrite(path) end
  end
  c.net:heal()
  c:settle("5m")
end

-- The writer rewrites a file while it is isolated, so no other node knows of the new version.
function stories.rewrites_alone(c)
  local path = flush_and_settle(c, { files = 1 })[1]
  c.net:isolate("writer-1", { for_ = "20s" })
  c:sleep("1s")
  c:go(function() c:node("writer-1"):rewrite(path) end)
  c:sleep("25s")
  c:settle("1m")
end

-- A reader joins ten minutes after the files were committed.
function stories.joins_late(c)
  flush_and_settle(c)
  c:sleep("10m")
  c:add{ role = "reader" }
  c:settle("1m")
end

-- A reader is down for 30 s; the first file that it misses is flushed 10 s after it went down.
function stories.restarted(c)
  local reader = c:node("reader-2")
  reader:kill{}
  c:sleep("10s")
  c:flush{}
  c:sleep("20s")
  reader:start()
  c:settle("1m")
end

function stories.stopped_for_good(c)
  flush_and_settle(c)
  c:node("reader-2"):stop{}
  c:flush{}
  c:sleep("1m")
end

function stories.loses_its_disk(c)
  flush_and_settle(c)
  c:node("reader-2"):replace{ identity = "stable", volume = "lost", grace = 0, start_delay = "10s" }
  c:sleep("20s")
  c:settle("1m")
end

-- The only holder dies in the middle of a transfer, which is later resumed.
function stories.broken_off(c)
  c.net:link("all", "all", { bandwidth = "1MiB/s" })
  c:flush{ bytes = "4MiB" }
  c:sleep("2s")
  c:node("writer-1"):kill{}
  c:sleep("1s")
  c:node("writer-1"):start()
  c:settle("5m")
end

-- The writer at first serves corrupt bytes for a file.
function stories.wrong_bytes(c)
  c:node("writer-1"):hostile{ kind = "corrupt-body", for_ = "10s" }
  c:flush{ bytes = "1MiB" }
  c:settle("5m")
end

return {
  name = "behind",
  about = "Nodes that are behind for a known time.",
  params = { story = "rewritten" },
  closing = "short",
  cluster = { writers = 1, readers = 2 },
  run = function(c) stories[c.params.story](c) end,
}
