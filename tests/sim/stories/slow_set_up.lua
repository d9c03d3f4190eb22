-- A cluster on a slow network or slow disks starts like any other: at time 0 all nodes are ready, and the wall clock
-- shows its usual start time. A second cluster starts next to it.
return {
  name = "slow-set-up",
  about = "Set-up takes as long as the declared network and disks need.",
  params = { latency = "1ms", bandwidth = "10Gbit/s", loss = 0, disk = "100us", readers = 14, further = false },
  cluster = function(p) return { writers = 1, readers = p.readers } end,
  network = function(p) return { latency = p.latency, bandwidth = p.bandwidth, loss = p.loss } end,
  storage = function(p) return { latency = p.disk } end,
  closing = "short",
  run = function(c)
    c:check(c:now() == 0, "the story begins at " .. c:now())
    for _, node in ipairs(c:nodes()) do c:check(node:ready(), node.id .. " is not ready") end
    local path = c:flush{ bytes = "10KiB" }[1]
    c:check(path:find("/2026/04/11/16/", 1, true), "another hour: " .. path)
    if c.params.further then
      local other = c:cluster{ name = "staging", writers = 1, readers = 2 }
      other:flush{ bytes = "10KiB" }
    end
    c:settle("10m")
  end,
}
