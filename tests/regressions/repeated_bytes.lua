-- An isolated writer flushes a path's current bytes again, and is asked to rewrite them. Another
-- writer's flush to the path is registered first, and is then replaced.
return {
  name = "regression-repeated-bytes",
  about = "A file is not lost if a client's flush of the path's former bytes replaces it.",
  cluster = { writers = 3, readers = 0, leader = "writer-3" },
  closing = "short",
  run = function(c)
    local late, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    late:flush{ path = path, bytes = 0 }
    c:settle()
    c.net:isolate(late, { for_ = "3s" })
    c:sleep("1500ms")
    late:flush{ path = path, bytes = 0 }
    c:go(function() late:rewrite(path, { bytes = 100 }) end)
    c:node("writer-2"):flush{ path = path, bytes = 200 }
    local function wait_for_size(bytes)
      c:wait(function() return c:manifest()[1].size_bytes == bytes end, "1m",
        ("the file of %d bytes is registered"):format(bytes))
    end
    wait_for_size(200)
    wait_for_size(100)
  end,
}
