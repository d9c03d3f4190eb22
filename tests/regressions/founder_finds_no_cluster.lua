-- Every node loses its volume, and the first has raft_bootstrap. It starts alone, and then with its
-- peers, whose advertised addresses are the seed addresses.
return {
  name = "founder-finds-no-cluster",
  about = "A node with raft_bootstrap forms a cluster after a minute, or once all peers have none.",
  cluster = { writers = 3, readers = 0, bootstrap = { "writer-1" }, advertise = "name",
    seeds = { "writer-1", "writer-2", "writer-3" } },
  closing = "short",
  expect = { properties = "report" }, -- The checkers take the new cluster for the old one.
  run = function(c)
    local founder = c:node("writer-1")
    local function lose_all()
      for _, node in ipairs(c:nodes{}) do
        if node:up() then node:stop{ volume = "lost" } end
      end
    end

    lose_all()
    founder:start()
    c:sleep("55s")
    c:check(not founder:ready(), "the first writer does not wait for its peers")
    c:wait(function() return founder:ready() end, "15s", "the first writer is ready alone")
    lose_all()
    for _, node in ipairs(c:nodes{}) do node:start() end
    c:wait(function() return founder:ready() end, "5s", "the first writer is ready with its peers")
  end,
}
