-- A flush fails on one writer, and its client repeats it on a writer that has missed more deletions than the manifest
-- remembers.
return {
  name = "repeated-flush-of-a-lagging-writer",
  about = "A repeated flush is registered although its writer has missed many deletions.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local first, lagging = c:node("writer-3"), c:node("writer-2")
    local request = { path = "db/cpu/2026/01/01/00/request.parquet", request_id = 1, bytes = 100 }
    c:settle()
    c.net:isolate(lagging)
    local paths = first:flush{ files = 20, bytes = 100 }
    c:sleep("2s")
    for _, path in ipairs(paths) do c:delete(path) end
    c:sleep("2s")
    first:disk{ write_error = 1 }
    first:flush(request)
    first:disk{}
    lagging:flush(request)
    c:truncate_log()
    lagging:kill()
    c.net:heal()
    lagging:start()
    c:sleep("30s")
    c:check(#c:manifest() == 1, "the flush is not registered")
  end,
}
