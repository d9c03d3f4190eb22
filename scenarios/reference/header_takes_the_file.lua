-- A reader has an intact file, but a brief disk error hides it, so the file is pulled again. A peer answers
-- with a different hash in the header, before any byte of the body. Arc then deletes the file under the final
-- name, which is the intact copy.
return {
  name = "reference-header-takes-the-file",
  about = "In Arc before 26.09.3, an ack with a wrong hash makes a reader delete its own intact copy "
    .. "before any data has arrived.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "no-wrong-delete", phase3 = "no-wrong-delete", phase2 = "no-wrong-delete" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = 3 }
    c:settle("1m")
    reader:stop{}
    writer:hostile{ kind = "wrong-hash" }
    reader:disk{ stat_error = 1 }
    reader:start{}
    c:sleep("20s")
    reader:disk{}
    c:sleep("1m")
  end,
}
