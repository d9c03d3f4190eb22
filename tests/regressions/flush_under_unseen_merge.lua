-- A writer that is cut off flushes a file under the name of a merged file, and learns of the merge from a snapshot. Its
-- queries read the sources until the flush is registered, because the flushed file lacks their rows.
return {
  name = "flush-under-unseen-merge",
  cluster = { writers = 3, readers = 0 },
  closing = "short",

  run = function(c)
    local writer, absent = c:node("writer-1"), c:node("writer-3")
    writer:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    c.net:isolate(absent)
    local merged = c:compact{ inputs = 2 }
    c:sleep("5s")
    absent:flush{ path = merged, bytes = "1KiB" }
    c:truncate_log()
    c.net:heal()
    c:settle("1m")
  end,
}
