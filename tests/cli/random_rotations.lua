-- Pods are replaced in a random order and at random times, while clients write and query. named_defects.py draws the
-- parameters.
---@type replisim.Scenario
return {
  name = "random-rotations",
  params = { writers = 3, readers = 2, rate = "30/min", rotations = 2, kills = 0, lost_volumes = 0 },
  cluster = function(params)
    return { writers = params.writers, readers = params.readers, advertise = "name",
      files = { count = 20, bytes = "4MiB" } }
  end,
  network = { bandwidth = "100Mbit/s" },
  shortcuts = true,
  closing = "short",
  expect = { at_most = { ["visible.max"] = "30s" } },

  run = function(c)
    c:clients{ rate = c.params.rate, arrivals = "poisson" }
    for _ = 1, c.params.rotations do
      c:sleep("5s..20s")
      local node = c.rng:pick(c:nodes{ up = true })
      local loses_volume = c.rng:int(1, 100) <= c.params.lost_volumes
      if c.rng:int(1, 100) <= c.params.kills then node:kill{ host = false } end
      c:rotate{ nodes = { node }, volume = loses_volume and "lost" or "keep" }
    end
    c:sleep("20s")
  end,
}
