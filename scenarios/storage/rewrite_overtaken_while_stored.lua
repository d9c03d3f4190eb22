-- writer-2 stores a large rewrite. Meanwhile writer-3 rewrites the same file, and leaves with its volume as soon as
-- writer-2, the only node with room, has that version. The large rewrite is stale, and must not overwrite the last copy.
return {
  name = "rewrite-overtaken-while-stored",
  about = "Another writer replaces a file while a large rewrite of it is being stored. The stale rewrite does not overwrite the current version.",
  cluster = { writers = 3, readers = 0 },
  storage = { write = "1MiB/s" },
  closing = "short",
  expect = { lost = 1 }, -- the stale rewrite

  run = function(c)
    local slow, fast = c:node("writer-2"), c:node("writer-3")
    local path = slow:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    c:node("writer-1"):disk{ full = true }
    c:go(function() slow:rewrite(path, { bytes = "20MiB" }) end)
    fast:rewrite(path)
    local current = fast:sha256(path)
    c:wait(function() return slow:sha256(path) == current end, "30s", "writer-2 has the current version")
    fast:stop{ volume = "lost", grace = "2s" }
    c:sleep("30s")
    c:check(slow:sha256(path) == current, "the stale rewrite has replaced the current version")
  end,
}
