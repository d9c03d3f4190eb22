-- A file is deleted, and just when a reader is to remove its copy, its disk refuses removals for a while. Nothing will
-- request that removal again: if the node tried only once, the copy would stay until the next start, and every query
-- until then would still find the deleted rows.
return {
  name = "removal-fails-once",
  about = "A reader's disk fails to remove deleted files. The reader retries, and removes them when the "
    .. "disk recovers.",
  params = { files = 10 },
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = c.params.files }
    c:settle("1m")
    reader:disk{ write_error = 1 }
    for _, path in ipairs(paths) do c:delete(path) end
    c:sleep("3s")
    local held = 0
    for _, path in ipairs(paths) do held = held + (reader:has(path) and 1 or 0) end
    c:check(held > 0, "the disk refused nothing")
    reader:disk{}
    c:sleep("2s")
    for _, path in ipairs(paths) do c:check(not reader:has(path), path .. " is still there") end
    c:settle("1m")
  end,
}
