-- The reader asks the dead origin of the version that it is pulling, just after another writer has replaced it.
return {
  name = "origin-of-a-replaced-version",
  about = "A pull of Arc may ask the unhealthy origin of its own version of the file.",
  cluster = { writers = 3, readers = 1, release = "arc-27.01", leader = "writer-1" },
  closing = "short",
  expect = { accept = { "arc-27.01" } },
  run = function(c)
    local reader, path = c:node("reader-1"), "db/cpu/2026/01/01/00/a.parquet"
    reader:disk{ slow = "1s" }
    c.net:link("writer-2", "all", { bandwidth = "800kbit/s" })
    c:node("writer-2"):flush{ path = path, bytes = "10MiB" }
    c:sleep("1s")
    c:node("writer-2"):kill{ host = false }
    c:sleep("1m")
    c:check(c:wait_event("pull-begin", { node = reader, timeout = "5m" }), "no rescan repeats the pull")
    c:sleep("1500ms") -- The reader has chosen its peers, and has not dialled yet.
    c:node("writer-1"):flush{ path = path, bytes = 1000 }
    c:sleep("1m")
  end,
}
