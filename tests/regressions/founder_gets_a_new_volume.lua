-- The first writer has raft_bootstrap at every start, as in Arc's chart. It loses its volume while its peers answer,
-- while they are silent for a few seconds, and when it is stopped before any has answered.
return {
  name = "founder-gets-a-new-volume",
  about = "A node with raft_bootstrap and no log joins the cluster of its seed addresses.",
  cluster = { writers = 3, readers = 2, bootstrap = { "writer-1" } },
  closing = "short",
  run = function(c)
    local founder = c:node("writer-1")
    local function restart_empty(isolation)
      c:flush{ files = 3, bytes = "1KiB" }
      c:settle("1m")
      founder:stop{ volume = "lost" }
      if isolation then c.net:isolate(founder, { for_ = isolation }) end
      founder:start()
    end
    local function expect_joined()
      c:wait(function() return founder:ready() end, "1m", "the first writer is ready")
      c:check(founder:holds_all(), "the first writer is ready without the files")
    end

    restart_empty()
    expect_joined()
    restart_empty("7s")
    expect_joined()
    restart_empty("8s")
    c:sleep("1s")
    founder:stop()
    founder:start()
    expect_joined()
  end,
}
