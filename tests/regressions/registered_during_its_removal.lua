-- A file is registered again with the same bytes while a slow disk is removing the copy of its deleted predecessor.
return {
  name = "registered-during-its-removal",
  about = "A registration cancels the removal of the local copy.",
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    local file = { path = "db/cpu/2026/01/01/00/empty.parquet", bytes = 0 }
    c:flush(file)
    c:settle()
    c:delete(file.path)
    c:sleep("300ms")
    reader:disk{ slow = "1s" }
    c:check(c:wait_event("file-removed", { node = reader }), "the reader does not remove its copy")
    c:flush(file)
    c:sleep("3s")
    c:check(reader:has(file.path), "the reader lacks the file")
  end,
}
