-- A restarted reader is unready for minutes, because it is fetching a large file. It has verified all other files and
-- recorded that on disk when one of them is corrupted. The scrub detects this, but the pod is killed before the file is
-- fetched again. The next process must not rely on the recorded verification.
return {
  name = "storage-rot-after-it-was-checked",
  about = "A node finds damage in a file that it had verified, and is killed before it can repair it. The next process repairs the file.",
  cluster = { writers = 1, readers = 2, config = { scrub_interval = 60, replication_pull_workers = 1 } },

  run = function(c)
    local reader = c:node("reader-2")
    local path = c:flush{ files = 3, bytes = "100KiB" }[2]
    c:settle("1m")
    reader:kill{ host = false }
    c:flush{ bytes = "20MiB" }
    c.net:link(reader, "all", { bandwidth = "500kbit/s" })
    reader:start()
    c:sleep("1m")
    local holders = { c:node("writer-1"), c:node("reader-1") }
    for _, holder in ipairs(holders) do holder:hostile{ kind = "not-found-lie", paths = { path } } end
    reader:corrupt(path)
    c:sleep("2m")
    reader:kill{ host = false }
    for _, holder in ipairs(holders) do holder:hostile(nil) end
    reader:start()
    c:sleep("10s")
    c.net:heal()
    c:settle("2m")
  end,
}
