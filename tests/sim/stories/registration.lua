-- Flushes and their registration in unusual circumstances. Most cases rely on the checkers for their verdict.
local HOUR = "db/cpu/2026/01/01/00/"
local cases = {}

-- Recovery registers a file that another program has put among the flushes, and leaves other files alone.
function cases.put(c)
  local writer, adopted, stray = c:node("writer-1"), HOUR .. "put.parquet", "stray/put.parquet"
  writer:put(adopted, 100)
  writer:put(stray, 100)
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

return {
  name = "registration",
  about = "Flushes are registered once, or not at all, in unusual circumstances.",
  params = { story = "put" },
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  run = function(c) cases[c.params.story](c) end,
}
