-- Flushes and their registration in unusual circumstances. Most cases rely on the checkers for their verdict.
local HOUR = "db/cpu/2026/01/01/00/"
local cases = {}

-- In a folder without a marker, recovery registers a file that lies among the flushes, and leaves other files alone.
function cases.put(c)
  local writer, adopted, stray = c:node("writer-1"), HOUR .. "put.parquet", "stray/put.parquet"
  writer:put(adopted, 100)
  writer:put(stray, 100)
  writer:remove("recovery:clean")
  writer:restart()
  c:settle("1m")
  c:check(#c:manifest() == 1 and c:node("reader-1"):has(adopted), "the file was not registered and copied")
end

-- A client repeats its request at a second writer before the first one has stored the file.
function cases.two_writers(c)
  for _, writer in ipairs(c:writers()) do
    c:go(function() writer:flush{ path = HOUR .. "request.parquet", request_id = 1, bytes = 1000 } end)
  end
  c:sleep("2s")
  c:check(#c:manifest() == 1, "the request did not take effect")
end

-- The client repeats its request at the same writer, which is still storing the first attempt.
function cases.one_writer(c)
  for _ = 1, 2 do
    c:go(function() c:node("writer-1"):flush{ path = HOUR .. "request.parquet", request_id = 1, bytes = 1000 } end)
  end
  c:sleep("2s")
  c:check(#c:manifest() == 1, "the request did not take effect")
end

local function exhaust_memory(c)
  for _, path in ipairs(c:flush{ files = 10, bytes = 100 }) do c:delete(path) end
  c:sleep("1s")
end

-- A request is repeated when the manifest remembers its id, but no longer the deletion of its file.
function cases.late_repetition(c)
  local writer, request = c:node("writer-2"), { path = HOUR .. "request.parquet", request_id = 1, bytes = 1000 }
  c.net:isolate(writer)
  c:node("writer-1"):flush(request)
  c:sleep("10s")
  c:delete(request.path)
  exhaust_memory(c)
  c:check(#writer:flush(request) == 1, "the writer that is cut off has refused a new file")
  c.net:heal()
  c:settle("1m")
  c:check(not writer:has(request.path), "the repeated request has left its file")
end

-- A writer dies with an unregistered rewrite. Later deletions are forgotten, but its path has not changed.
function cases.old_rewrite(c)
  local writer = c:node("writer-2")
  local path = writer:flush()[1]
  c:settle()
  c.net:isolate(writer, { for_ = "1s" })
  writer:rewrite(path)
  local sha256 = writer:sha256(path)
  writer:kill()
  exhaust_memory(c)
  writer:start()
  c:settle("2m")
  c:check(c:node("reader-1"):sha256(path) == sha256, "the rewrite was dropped")
end

-- Allocations fail at random while files are flushed again. A stored version must be registered without a restart.
function cases.no_memory(c)
  local writer = c:node("writer-2")
  local paths = writer:flush{ files = 60, bytes = 100 }
  c:settle()
  writer:memory{ fail = 0.1 }
  for _, path in ipairs(paths) do writer:flush{ path = path, bytes = 100 } end
end

-- A flush takes the name of a merge's output, `delay` after the merge began. The sources must be read once.
function cases.name_of_output(c)
  local first = c:node("writer-1"):flush{ files = 2 }[1]
  c:settle()
  local path = first:gsub("[^/]*$", "compacted-compactor-1-000001.parquet")
  c:go(function()
    c:sleep(c.params.delay)
    c:node("writer-1"):flush{ path = path }
  end)
  c:sleep("100ms")
  c:compact{ inputs = 2 }
  c:settle("1m")
  c:check(#c:manifest() == 3, "the merge was not given up")
end

return {
  name = "registration",
  about = "Flushes are registered once, or not at all, in unusual circumstances.",
  params = { story = "put", delay = "0s" },
  cluster = { writers = 2, readers = 1, compactors = 1, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c) cases[c.params.story](c) end,
}
