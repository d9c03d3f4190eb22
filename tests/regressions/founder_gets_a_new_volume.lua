-- The first writer has raft_bootstrap at every start, as in Arc's chart, and loses its volume. Its
-- peers answer, are silent, refuse connections, or refuse its requests because of its clock.
return {
  name = "founder-gets-a-new-volume",
  about = "A node with raft_bootstrap and no log joins the cluster of its seed addresses.",
  cluster = { writers = 3, readers = 2, bootstrap = { "writer-1" },
    seeds = { "writer-1", "writer-2", "writer-3" } },
  closing = "short",
  run = function(c)
    local founder = c:node("writer-1")
    local peers = { c:node("writer-2"), c:node("writer-3") }
    local function restart_empty(fault)
      c:flush{ files = 3, bytes = "1KiB" }
      c:settle("1m")
      founder:stop{ volume = "lost" }
      if fault then fault() end
      founder:start()
    end
    local function expect_joined()
      c:wait(function() return founder:ready() end, "3m", "the first writer is ready")
      c:check(founder:holds_all(), "the first writer is ready without the files")
    end

    restart_empty()
    expect_joined()
    restart_empty(function() c.net:isolate(founder, { for_ = "40s" }) end)
    expect_joined()
    restart_empty(function() c.net:refuse(peers, { for_ = "40s" }) end)
    expect_joined()
    restart_empty(function() founder:clock{ skew = "6m", for_ = "2m" } end)
    expect_joined()
    restart_empty(function() c.net:isolate(founder, { for_ = "8s" }) end)
    c:sleep("1s")
    founder:stop()
    founder:start()
    expect_joined()
  end,
}
