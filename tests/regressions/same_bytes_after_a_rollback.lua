-- All volumes are restored, so the log goes back. Two empty files that were registered at high indexes are flushed
-- again, one before the first election and one after it, and then deleted.
return {
  name = "same-bytes-after-a-rollback",
  about = "A registration counts although its index is below that of an undone registration of the same bytes.",
  cluster = { writers = 2, readers = 0, leader = "writer-1" },
  closing = "short",
  expect = { lost = 20 },
  run = function(c)
    local nodes = { c:node("writer-1"), c:node("writer-2") }
    local paths = { "db/cpu/2026/04/11/16/early.parquet", "db/cpu/2026/04/11/16/late.parquet" }
    local snapshots = { nodes[1]:snapshot_volume(), nodes[2]:snapshot_volume() }
    c:flush{ files = 20, bytes = 100 }
    for _, path in ipairs(paths) do nodes[2]:flush{ path = path, bytes = 0 } end
    c:settle()
    for _, node in ipairs(nodes) do node:kill() end
    for index, node in ipairs(nodes) do node:restore_volume(snapshots[index]) end
    for _, node in ipairs(nodes) do node:start() end
    c:sleep("200ms")
    nodes[1]:flush{ path = paths[1], bytes = 0 }
    c:sleep("10s")
    nodes[1]:flush{ path = paths[2], bytes = 0 }
    c:sleep("1s")
    for _, path in ipairs(paths) do c:delete(path) end
  end,
}
