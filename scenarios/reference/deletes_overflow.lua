-- A reader was down while more files were deleted than its deletion queue holds, and the log replays them all at once.
-- Deletions that do not fit are dropped and left to a later reconciliation, which never happens: the entries are gone
-- from the manifest, but the files stay.
return {
  name = "reference-deletes-overflow",
  about = "In `arc`, deletions that overflow their queue are dropped, and the files stay on disk. `current` "
    .. "drops none.",
  params = { files = 1200 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "no-resurrection" },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = c.params.files, bytes = 16 }
    c:settle("5m")
    reader:stop{}
    for _, path in ipairs(paths) do c:delete(path) end
    reader:start{}
    c:sleep("1m")
  end,
}
