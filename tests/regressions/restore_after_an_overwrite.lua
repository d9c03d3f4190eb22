-- Two flushes use one path. The first is committed after the second has replaced its file, and all
-- volumes are restored before the second is committed. That undoes the entry of the first file.
return {
  name = "regression-restore-after-an-overwrite",
  about = "A loss is not avoidable if a restore of all volumes has caused it.",
  cluster = { writers = 3, readers = 0 },
  network = { latency = "50ms" },
  closing = "short",
  expect = { at_most = { lost = "any", never_visible = "any" } },
  run = function(c)
    local writer, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    local snapshots = {}
    for index, node in ipairs(c:nodes()) do snapshots[index] = node:snapshot_volume() end
    writer:flush{ path = path, bytes = 200 }
    writer:flush{ path = path, bytes = 300 }
    assert(c:wait_event("file-registered", { node = writer }))
    c:check(c:manifest()[1].size_bytes == 200, "only the first flush is committed")
    for _, node in ipairs(c:nodes()) do node:kill() end
    for index, node in ipairs(c:nodes()) do
      node:restore_volume(snapshots[index])
      node:start()
    end
    c:wait(function() return #c:manifest() == 0 end, "1m", "the restore undoes the entry")
  end,
}
