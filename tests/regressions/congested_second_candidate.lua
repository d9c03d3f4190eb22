-- A peer that has timed out is asked last, so the limit of its fetches must also hold after another
-- peer has denied the file. The link can carry all files in 90 s.
return {
  name = "regression-congested-second-candidate",
  about = "The limit of concurrent fetches applies to each candidate of an attempt.",
  cluster = { writers = 1, readers = 2, leader = "reader-2",
    config = { replication_fetch_timeout_ms = 1000, replication_pull_workers = 32 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:node("reader-2"):disk{ free = 0 }
    c.net:link("writer-1", reader, { bandwidth = "20kB/s" })
    local paths = c:flush{ files = 60, bytes = "30kB" }
    c:sleep("4m")
    for _, path in ipairs(paths) do c:check(reader:has(path), "a file has not arrived") end
  end,
}
