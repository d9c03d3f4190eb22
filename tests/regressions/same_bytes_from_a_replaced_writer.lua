-- Two writers flush the same bytes under one path. The first is stopping, and its successor already has its name.
return {
  name = "same-bytes-from-a-replaced-writer",
  about = "A registration counts for the pod that made it, although a newer pod has its name.",
  cluster = { writers = 2, readers = 3, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local first, second = c:node("writer-1"), c:node("writer-2")
    local path = "db/cpu/2026/04/11/16/empty.parquet"
    c.net:isolate(first, { for_ = "2s" })
    c.net:isolate(second, { for_ = "4s" })
    first:flush{ path = path, bytes = 0 }
    second:flush{ path = path, bytes = 0 }
    c.net:isolate(c:add{ id = "writer-1", role = "writer" }, { for_ = "20s" })
    first:replace{}
    c:sleep("30s")
  end,
}
