-- The manifest keeps only the last deletion of a path. So the second deletion erases the record
-- that the reader's copy is the source of a merge.
return {
  name = "limit-reused-source",
  about = "A ready node removes a merge source whose path was reused and deleted.",
  cluster = { writers = 1, readers = 2, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local source = c:flush{ bytes = 100 }[1]
    c:settle()
    c.net:isolate("reader-2")
    assert(c:compact{ inputs = 1 })
    c:flush{ path = source, bytes = 50 }
    c:sleep("1s")
    c:delete(source)
    c.net:heal()
    c.net:refuse{ "writer-1", "reader-1" } -- This delays the merged file.
    c:sleep("20s")
    local answer = c:node("reader-2"):query()
    c:check(answer.missing == 0, "the ready reader misses rows that it had")
  end,
}
