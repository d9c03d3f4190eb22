-- The only intact copy of a file is on a pod that was started on a copy of another node's volume, and cannot join.
return {
  name = "holder-is-not-a-member",
  about = "A node may give up a file whose only holder is not a member of the cluster.",
  cluster = { writers = 2, readers = 1, config = { raft_election_timeout = 3000, raft_heartbeat_timeout = 3000 } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local original, reader = c:node("writer-1"), c:node("reader-1")
    local path = original:flush{ bytes = 100 }[1]
    c:settle()
    local snapshot = original:snapshot_volume()
    for _, node in ipairs(c:nodes()) do node:remove(path) end
    local copy = c:add{ role = "writer" }
    copy:kill()
    copy:restore_volume(snapshot, { from = original })
    copy:start()
    reader:kill()
    reader:start()
    c:wait(function() return reader:ready() end, "1m", "the reader gives the file up")
    c:check(copy:up(), "the holder has exited too early")
    c:sleep("20s")
  end,
}
