-- A repeated request arrives while the first one is being stored.
return {
  name = "same-flush-twice-at-once",
  about = "Two flushes of the same bytes do not open the same staging object in Arc 27.01.",
  cluster = { writers = 1, readers = 1, release = "arc-27.01" },
  storage = { latency = "10ms" },
  closing = "short",
  run = function(c)
    local writer, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    for _ = 1, 2 do
      c:go(function() writer:flush{ path = path, request_id = 1, bytes = 1000 } end)
    end
    c:sleep("10s")
    c:check(c:node("reader-1"):has(path), "the file is not replicated")
  end,
}
