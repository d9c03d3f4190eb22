-- In a disaster recovery all nodes are stopped, and their volumes are restored from snapshots of the same moment. No
-- disk has anything later, so the cluster continues from there and reuses terms and indexes. Whatever came after the
-- snapshots is lost, and nothing else may be.
return {
  name = "storage-all-volumes-restored",
  about = "All volumes are restored from snapshots. The cluster continues from that state, and only the newer files are lost.",
  phase = 3,
  cluster = { writers = 1, readers = 2 },
  expect = { lost = 4 }, -- three files and one deletion

  run = function(c)
    local paths = c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
    for _, n in ipairs(c:nodes()) do n:snapshot_volume("monday") end
    c:delete(paths[1])
    c:force_election()
    c:flush{ files = 3, bytes = "10KiB" }
    c:settle("1m")

    for _, n in ipairs(c:nodes()) do n:kill() end
    for _, n in ipairs(c:nodes()) do
      n:restore_volume("monday")
      n:start()
    end
    c:wait(function() return c:leader() ~= nil end, "1m", "a leader is elected")
    c:settle("1m")
    c:check(#c:manifest() == 5 and c:node("reader-1"):has(paths[1]), "the manifest is not that of the snapshots")
    c:flush{ files = 4, bytes = "10KiB" }
    c:settle("1m")
    c:check(#c:manifest() == 9, "the cluster does not register new files")
  end,
}
