-- As in header_takes_the_file.lua, but without a wrong hash: a peer answers that the offset is wrong, although none was
-- requested. Arc reacts by deleting the published file.
return {
  name = "reference-bad-offset-takes-the-file",
  about = "In `arc`, a reader deletes its own intact copy when a peer refuses an offset. `current` deletes "
    .. "only partial files.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "no-wrong-delete" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = 3 }
    c:settle("1m")
    reader:stop{}
    writer:hostile{ kind = "bad-offset-lie" }
    reader:disk{ stat_error = 1 }
    reader:start{}
    c:sleep("20s")
    reader:disk{}
    c:sleep("1m")
  end,
}
