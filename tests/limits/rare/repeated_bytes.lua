-- An isolated writer flushes a path's current bytes again, and rewrites them. Its command therefore
-- counts as a flush, and replaces another writer's file. The checker identifies a version by its
-- bytes, so it overlooks the repeated flush, and expects the rewrite to be refused.
return {
  name = "limit-repeated-bytes",
  about = "The checker reports a file as lost although a client's flush has replaced it.",
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  run = function(c)
    local late, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    late:flush{ path = path, bytes = 0 }
    c:settle()
    c.net:isolate(late, { for_ = "3s" })
    c:sleep("1500ms")
    late:flush{ path = path, bytes = 0 }
    assert(late:rewrite(path, { bytes = 100 }))
    c:node("writer-2"):flush{ path = path, bytes = 200 }
    c:sleep("10s")
  end,
}
