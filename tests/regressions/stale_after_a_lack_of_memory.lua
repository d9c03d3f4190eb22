-- A reader has no memory to track a new file, and cannot pull it afterwards. The file must count towards max_staleness.
return {
  name = "stale-after-a-lack-of-memory",
  about = "A failed pull starts the age of a file that the node could not track.",
  cluster = { writers = 1, readers = 2, config = { max_staleness = "3s" } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ write_error = 1 }
    reader:memory{ fail = 1, for_ = "200ms" }
    c:flush{ bytes = 100 }
    c:sleep("10s")
    c:check(not reader:ready(), "the reader is ready without the file")
  end,
}
