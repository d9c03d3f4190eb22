-- When a slow or stalled link recovers, the data queued for it must flow at full speed at once. Here a node
-- returns far behind while the network is very slow. Consensus retransmits meanwhile, so minutes' worth of
-- messages queue up for the link.
return {
  name = "slow-line-gets-well",
  about = "A node falls behind on a slow or stalled network. It has all files within seconds after the network recovers.",
  cluster = { writers = 1, readers = 2, voters = 3 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-2")
    local function trouble(fault, over)
      reader:stop()
      writer:flush{ files = 200, bytes = "1KiB" }
      c:sleep("5s")
      reader:start()
      c.net:link("all", "all", fault)
      c:sleep("10s")
      over()
      writer:flush{ bytes = "1KiB" }
      c:settle("30s")
    end
    local function well() c.net:link("all", "all", {}) end
    trouble({ bandwidth = "2KiB/s" }, well)
    trouble({ bandwidth = "2KiB/s" }, function() c.net:heal() end)
    trouble({ stall = "10m" }, well)
    trouble({ stall = "10m" }, function() c.net:heal() end)
  end,
}
