-- A file is deleted and written again under the same name within half a second. Arc delays the
-- removal by that long and does not check again: it removes the new file, even from its
-- origin, so no copy is left anywhere.
return {
  name = "reference-delete-then-write-again",
  about = "In `arc`, a delayed deletion removes a new file with the same path. `current` checks the manifest "
    .. "again before it deletes.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "no-wrong-delete" },

  run = function(c)
    local writer = c:node("writer-1")
    local path = "db/cpu/2026/04/11/16/again.parquet"
    c:flush{ path = path, bytes = "64KiB" }
    c:settle("1m")
    c:delete(path)
    c:flush{ path = path, bytes = "32KiB" }
    c:sleep("1m")
    c:check(writer:has(path), "the writer lost the file that it wrote after the deletion")
  end,
}
