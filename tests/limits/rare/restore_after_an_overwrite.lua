-- Two flushes use one path. The first is committed after the second has replaced its file, and all
-- volumes are restored before the second is committed. The checker accepts such an overwrite only
-- while the manifest lists the first file, and the restore undoes that entry.
return {
  name = "limit-restore-after-an-overwrite",
  about = "The checker calls a loss avoidable although a restore of all volumes has caused it.",
  cluster = { writers = 3, readers = 0 },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local writer, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    local snapshots = {}
    for index, node in ipairs(c:nodes()) do snapshots[index] = node:snapshot_volume() end
    writer:flush{ path = path, bytes = 200 }
    writer:flush{ path = path, bytes = 300 }
    assert(c:wait_event("file-registered", { node = writer }))
    for _, node in ipairs(c:nodes()) do node:kill() end
    for index, node in ipairs(c:nodes()) do
      node:restore_volume(snapshots[index])
      node:start()
    end
    c:sleep("10s")
  end,
}
