-- A request is repeated while its writer has the only copy of a newer version. The repetition must store nothing.
return {
  name = "request-after-newer-version",
  about = "A repeated request does not overwrite the last copy of a newer version.",
  cluster = { writers = 1, readers = 2 },
  network = { bandwidth = "1MiB/s" },
  closing = "short",
  run = function(c)
    local writer, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    writer:flush{ path = path, request_id = 1, bytes = 1000 }
    c:settle()
    writer:flush{ path = path, request_id = 2, bytes = "2MiB" }
    local newer = writer:sha256(path)
    c:sleep("200ms")
    writer:flush{ path = path, request_id = 1, bytes = 1000 }
    c:settle("1m")
    c:check(c:node("reader-1"):sha256(path) == newer, "the newer version is lost")
  end,
}
