-- An isolated reader keeps the source of a merge. The name of that source is reused, and then the merged file and the
-- new file are deleted. The reader applies the reuse before the deletions, when the source still stands in.
return {
  name = "stand-in-under-a-name-deleted-again",
  about = "A merge source may stand in under a reused name, even if the new file is deleted.",
  cluster = { writers = 3, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ files = 2, bytes = 1000 }[1]
    c:settle()
    local old = reader:sha256(path)
    c.net:isolate(reader)
    local output = c:compact{ inputs = 2 }
    writer:flush{ path = path, bytes = 200 }
    c:sleep("500ms")
    c:delete(output)
    c:delete(path)
    c:check(reader:ready() and reader:sha256(path) == old, "the old copy is not served")
    c.net:heal()
    c:settle("1m")
  end,
}
