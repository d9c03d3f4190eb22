-- writer-2 stores a large rewrite. Meanwhile writer-3 rewrites the same file, which only writer-2 fetches, and leaves
-- with its volume. The large rewrite is stale now, and must not overwrite the last copy of the current version.
return {
  name = "rewrite-overtaken-while-stored",
  about = "A rewrite that becomes stale while it is stored does not overwrite the current version.",
  cluster = { writers = 3, readers = 0 },
  storage = { write = "1MiB/s" },
  closing = "short",

  run = function(c)
    local slow, fast = c:node("writer-2"), c:node("writer-3")
    local path = slow:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    c:node("writer-1"):disk{ full = true }
    local is_done = false
    c:go(function()
      slow:rewrite(path, { bytes = "20MiB" })
      is_done = true
    end)
    fast:rewrite(path)
    local current = fast:sha256(path)
    c:wait(function() return slow:sha256(path) == current end, "15s", "writer-2 has the current version")
    fast:stop{ volume = "lost", grace = "2s" }
    c:wait(function() return is_done end, "1m", "the large rewrite ends")
    c:check(slow:sha256(path) == current, "the stale rewrite has replaced the current version")
  end,
}
