-- The seed draws a cluster, and replaces its pods under load in random ways. No limit on loss is stated, and no property or
-- wait can fail the run. default_limits.py runs it.
---@type replisim.Scenario
return {
  name = "unlimited-rotations",
  draw = function(_, rng) return { writers = rng:int(1, 3), readers = rng:int(1, 2) } end,
  cluster = function(_, drawn) return { writers = drawn.writers, readers = drawn.readers } end,
  network = { bandwidth = "20Mbit/s" },
  shortcuts = true,
  closing = "short",
  expect = { properties = "report", may_have_no_effect = true, at_most = { refused = 1000000 } },

  run = function(c)
    c:clients { rate = "1/s", bytes = "1KiB..1MiB", arrivals = "poisson" }
    for _ = 1, c.rng:int(1, 3) do
      c:sleep("2s..8s")
      local node = c.rng:pick(c:nodes { up = true })
      if c.rng:chance(0.4) then node:kill { host = c.rng:chance(0.5) } end
      node:replace { identity = "stable", volume = c.rng:pick { "keep", "keep", "lost" } }
    end
    c:sleep("10s")
  end,
}
