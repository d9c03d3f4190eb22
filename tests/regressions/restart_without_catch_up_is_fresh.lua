-- Without catch-up a node is ready at once. The files of its stored log are missing since its start at the earliest.
return {
  name = "regression-restart-without-catch-up-is-fresh",
  about = "A node that restarts does not count its files as missing since before its start.",
  cluster = { readers = 2, config = { replication_catchup_enabled = false, max_staleness = 60 } },
  storage = { read = "4MB/s" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ bytes = "20MB" }
    c:settle("10m")
    c:truncate_log()
    c:sleep("2m")
    reader:stop()
    reader:start()
    c:sleep("2s")
    c:check(reader:ready(), "the reader is ready while it verifies its file")
  end,
}
