-- A writer that has not read the log yet stores a repeated request. The pull of the current version gives way to it.
return {
  name = "regression-ready-after-repeated-request",
  about = "A starting node does not become ready with a repeated request in place of the current version.",
  cluster = { writers = 2, readers = 1 },
  network = { latency = "0.2ms" },
  closing = "short",
  run = function(c)
    local first, second, path = c:node("writer-1"), c:node("writer-2"), "db/cpu/2026/01/01/00/a.parquet"
    second:stop()
    first:flush{ path = path, request_id = 1, bytes = 1000 }
    c:sleep("1s")
    first:flush{ path = path, request_id = 2, bytes = 2000 }
    c:sleep("1s")
    second:start()
    second:flush{ path = path, request_id = 1, bytes = 1000 }
    c:wait(function() return second:ready() end, "1m")
    c:check(second:sha256(path) == first:sha256(path), "the node is ready with the current version")
  end,
}
