-- Distant voters have long election timeouts, so a leader that gets no answers keeps leading for seconds. A writer's
-- registration is in its log, uncommitted, and is sent again; between the two, another writer has replaced the file.
-- When the link is back, all three are committed together, and the last one would win.
return {
  name = "consensus-late-twin-uncommitted",
  about = "A registration is retried while the first attempt is uncommitted, and another writer replaces "
    .. "the file in between. The newest version wins.",
  params = { deaf = "5500ms" },
  cluster = { writers = 5, readers = 1, voters = 3, config = { raft_election_timeout = 8000 } },
  closing = "short",

  run = function(c)
    local leader, writer, other = c:node("writer-1"), c:node("writer-4"), c:node("writer-5")
    c:settle("1m")
    c:transfer_leader(leader)
    writer:flush{ bytes = "1KiB" }
    other:flush{ bytes = "1KiB" }
    local path = writer:flush{ bytes = "10KiB" }[1]
    c:settle("1m")
    for _, voter in ipairs{ "writer-2", "writer-3" } do c.net:link(leader, voter, { latency = "400ms" }) end
    c.net:partition({ "writer-2", "writer-3" }, leader, { oneway = true, for_ = c.params.deaf })
    c:sleep("10ms")
    writer:flush{ path = path, bytes = "20KiB" }
    c:sleep("2s")
    other:flush{ path = path, bytes = "30KiB" }
    local newest = other:sha256(path)
    c:sleep("1m")
    for _, file in ipairs(c:manifest()) do
      c:check(file.path ~= path or file.sha256 == newest, "the newest version is lost")
    end
    c:settle("2m")
  end,
}
