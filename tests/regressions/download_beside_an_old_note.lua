-- A writer cannot remove the note of a registered file. It loses the file, fetches it again, and is
-- killed. The file is deleted before the next process finds the note.
return {
  name = "download-beside-an-old-note",
  about = "A downloaded copy is not taken for the flush that a leftover note describes.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    writer:disk{ write_error = 1, stat_error = 1 }
    c:sleep("300ms")
    writer:disk{}
    writer:remove(path)
    c:check(c:wait_event("download-published", { node = writer }), "the file is not fetched again")
    writer:kill{ host = false }
    c:delete(path)
    writer:start()
    c:sleep("20s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}
