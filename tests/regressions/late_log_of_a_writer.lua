-- A new writer joins a busy leader over a thin link. It rejects several Raft messages, and the
-- leader resends its log repeatedly. Newer entries wait behind those copies, while the leader
-- confirms the writer's registration on another connection.
return {
  name = "regression-late-log-of-a-writer",
  about = "A writer whose Raft messages are late does not register a deleted file again.",
  cluster = { writers = 1, readers = 2, voters = 3, leader = "writer-1",
    config = { raft_election_timeout = 5000, raft_heartbeat_timeout = 5000 } },
  closing = "short",
  run = function(c)
    local leader = c:node("writer-1")
    for _ = 1, 100 do
      c:delete(leader:flush{ bytes = 100 }[1])
    end
    local writer = c:add{ role = "writer" }
    c.net:link(leader, writer, { bandwidth = "12KiB/s", latency = "100ms" })
    for _ = 1, 50 do
      leader:flush{ bytes = 100 }
      c:sleep("30ms")
    end
    assert(c:wait_event("entry-applied", { node = writer }))
    local path = writer:flush{ bytes = 100 }[1]
    assert(c:wait_event("file-registered", { node = leader }))
    leader:propose{ type = "DeleteFile", path = path }
    c:sleep("2m")
  end,
}
