-- A file on a reader's disk loses its second half. In phases 2 and 3 a file counts as present if its
-- name exists, whatever its size.
return {
  name = "reference-any-size-is-present",
  about = "In `phase2` and `phase3`, a truncated file counts as present and is read by queries. `current` "
    .. "verifies the content.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { phase2 = "intact-bytes", phase3 = "intact-bytes" },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    reader:stop{}
    reader:corrupt(paths[2], { kind = "truncate" })
    c:sleep("1s") -- No real process is back before its leave notice has arrived.
    reader:start{}
    c:wait(function() return reader:ready() end, "2m", "the reader is ready")
    c:sleep("1m")
  end,
}
