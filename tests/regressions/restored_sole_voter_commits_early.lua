-- A sole voter leads as soon as its hold ends, and may commit an entry before it reports its leadership. Here the
-- entry records a reader that joins again, and reuses an index from before the restore.
return {
  name = "restored-sole-voter-commits-early",
  about = "The history of restored volumes begins before the first entry that their leader applies.",
  cluster = { writers = 1, readers = 1, voters = 1,
    config = { replication_catchup_enabled = false } },
  network = { latency = "200us..2ms" },
  closing = "short",
  expect = { lost = 12 },
  run = function(c)
    for _ = 1, 4 do
      local snapshots = {}
      for _, node in ipairs(c:nodes()) do snapshots[node] = node:snapshot_volume() end
      c:flush{ files = 3, bytes = "1KiB" }
      c:settle("1m")
      for _, node in ipairs(c:nodes()) do node:kill() end
      for _, node in ipairs(c:nodes()) do node:restore_volume(snapshots[node]) end
      c:node("writer-1"):start()
      c:sleep("3ms") -- The reader misses the first consensus message, and joins before the next one.
      c:node("reader-1"):start()
      c:sleep("3s")
    end
  end,
}
