-- writer-2 writes a file and rewrites it twice, and is cut off before it learns whether the first version was registered.
-- The last version must be registered if the path holds a version that it was made of, or if it began with a plain flush
-- that never was registered. Otherwise it is stale, and its maker returns to the manifest's version.
local CASES = {
  { first = "rewrite", wins = true },
  { first = "rewrite", committed = true, wins = true },
  { first = "rewrite", others = "rewrite" },
  { first = "rewrite", committed = true, others = "flush" },
  { first = "flush", others = "rewrite", wins = true },
  { first = "flush", others = "delete", wins = true },
  { first = "flush", committed = true, wins = true },
  { first = "flush", committed = true, others = "flush" },
  { first = "flush", committed = true, others = "delete" },
}

local function write(c, node, how, path)
  if how == "delete" then
    c:delete(path)
  elseif how == "flush" then
    node:flush{ path = path, bytes = "2KiB" }
  elseif how then
    node:rewrite(path)
  end
end

local function committed(c, path)
  for _, file in ipairs(c:manifest()) do
    if file.path == path then return file.sha256 end
  end
end

local function play(c, case, label, restarts)
  local maker, other = c:node("writer-2"), c:node("writer-1")
  c:transfer_leader(other.id)
  local path = other:flush{ bytes = "2KiB" }[1]
  c:settle("1m")
  if not case.committed then c.net:isolate(maker) end
  write(c, maker, case.first, path)
  if case.committed then
    c:wait(function() return committed(c, path) == maker:sha256(path) end, "10s", "the first version is committed")
    c.net:isolate(maker)
  end
  for _ = 1, 2 do
    maker:rewrite(path)
    if restarts then
      maker:kill{ host = false }
      maker:start()
    end
  end
  write(c, other, case.others, path)
  c:sleep("1s")
  local expected = case.wins and maker:sha256(path) or committed(c, path)
  c.net:heal()
  c:sleep("20s")
  c:check(committed(c, path) == expected, label .. ": the manifest has the wrong version")
  c:check(maker:sha256(path) == expected, label .. ": the writer has the wrong version")
end

return {
  name = "consensus-rewrite-chains",
  about = "An isolated writer rewrites a file repeatedly, with and without crashes. Its last version replaces only a version that it was derived from.",
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 5 }, -- the stale rewrites

  run = function(c)
    for number, case in ipairs(CASES) do
      play(c, case, "case " .. number, false)
      play(c, case, "case " .. number .. " with crashes", true)
    end
  end,
}
