-- A client sends one signed request to two writers while commits are slow. Its file is deleted in between, so the
-- leader's manifest shows neither the first registration nor the deletion when the second one arrives.
return {
  name = "request-repeated-in-the-uncommitted-log",
  about = "A signed request takes effect once, even if its first registration is not committed yet.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local leader, path = c:node("writer-1"), "db/cpu/2026/01/01/00/request-1.parquet"
    for _, name in ipairs{ "writer-2", "reader-1" } do c:node(name):disk{ slow = "1500ms" } end
    c:node("writer-2"):flush{ path = path, request_id = 1, bytes = 1000 }
    c:sleep("10ms")
    c:go(function() leader:propose{ type = "DeleteFile", path = path } end)
    c:sleep("10ms")
    leader:flush{ path = path, request_id = 1, bytes = 1000 }
    c:sleep("10s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}
