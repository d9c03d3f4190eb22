-- The fetch timeout expires while the reader removes a file that was deleted during its download.
return {
  name = "timeout-while-removing-a-download",
  about = "arc-27.01 asks no other peer after a download that has succeeded.",
  cluster = { writers = 1, readers = 2, release = "arc-27.01", config = { replication_fetch_timeout_ms = 2250 } },
  closing = "short",
  expect = { accept = { "arc-27.01" } },
  run = function(c)
    local reader, path = c:node("reader-1"), "db/cpu/2026/01/01/00/a.parquet"
    reader:disk{ slow = "400ms" }
    c:go(function() c:flush{ path = path, bytes = 1000 } end)
    c:check(c:wait_event("download-acked", { node = reader }), "the reader downloads nothing")
    c:delete(path)
    c:check(not c:wait_event("download-begin", { node = reader, timeout = "30s" }), "the reader asks another peer")
  end,
}
