-- writer-2 writes a file, and is cut off before it learns whether that version was registered. A further rewrite has to
-- wait for the answer. The version must be registered if it is a plain flush, or if the path still holds the version
-- that it was made of. Otherwise it is stale, and its maker returns to the manifest's version.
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
  c:go(function() write(c, maker, case.first, path) end)
  c:check(c:wait_event("flush-queued", { node = maker }), label .. ": the first version is not stored")
  if case.committed then
    c:wait(function() return committed(c, path) == maker:sha256(path) end, "10s", "the first version is committed")
    c.net:isolate(maker)
  end
  local first = maker:sha256(path)
  local is_answered = false
  c:go(function()
    maker:rewrite(path)
    is_answered = true
  end)
  c:sleep("1s")
  c:check(maker:sha256(path) == first, label .. ": the second rewrite does not wait")
  if restarts then
    maker:kill{ host = false }
    maker:start()
  end
  write(c, other, case.others, path)
  c:sleep("1s")
  local expected = case.wins and first or committed(c, path)
  c.net:heal()
  c:wait(function() return is_answered end, "1m", "the second rewrite is answered")
  c:sleep("20s")
  -- Without a crash, the second rewrite follows, and may replace the expected version.
  c:check(not restarts or committed(c, path) == expected, label .. ": the manifest has the wrong version")
  c:check(maker:sha256(path) == committed(c, path), label .. ": the writer has the wrong version")
end

return {
  name = "consensus-rewrite-chains",
  about = "An isolated writer rewrites a file twice, with and without a crash. The second rewrite waits, and the first replaces only the version that it was derived from.",
  cluster = { writers = 3, readers = 0 },
  closing = "short",

  run = function(c)
    for number, case in ipairs(CASES) do
      play(c, case, "case " .. number, false)
      play(c, case, "case " .. number .. " with crashes", true)
    end
  end,
}
