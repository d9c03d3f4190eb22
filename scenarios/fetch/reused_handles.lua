-- A new socket gets the lowest free number, so the number of a reset connection is reused at once. Anything that still
-- refers to the old connection (a timer, a pending read, a close) must not affect the new one. Resets are frequent
-- here, so each number is reused often.
return {
  name = "fetch-reused-handles",
  about = "Connections are reset often, and their handles are reused at once. No event of an old connection "
    .. "affects a new one.",
  phase = 2,
  params = { reset = 0.02 },
  cluster = { writers = 1, readers = 3, config = { replication_pull_workers = 8 } },
  closing = "short",

  run = function(c)
    c.net:reuse_handles(true)
    c.net:link("all", "all", { reset = c.params.reset, latency = "1ms..20ms" })
    c:flush{ files = 60, bytes = "1KiB..400KiB", every = "50ms" }
    c:sleep("10s")
    for _, node in ipairs(c:nodes()) do
      for _, path in ipairs(node:files()) do c:check(node:has(path), node.id .. " has the wrong content in " .. path) end
    end
    c.net:heal()
    c:settle("15m")
  end,
}
