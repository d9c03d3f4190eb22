-- A StatefulSet of three nodes is updated: each node, the last one first, is stopped gracefully, restarted on its disk,
-- and must be ready before the next one's turn. Meanwhile the writer gets ten files a second, at random intervals so
-- that they do not fall into step with the heartbeats.
return {
  name = "stateful-set",
  about = "Three nodes are restarted in turn under steady load, as in a StatefulSet update. Every file "
    .. "reaches every node.",
  phase = 3,
  params = { files = 300, bytes = "64KiB", every = "50ms..150ms", down = "2s", calm = "3s" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local flushed = 0
    c:go(function()
      for _ = 1, c.params.files do
        local next_at = c:now() + c.rng:duration(c.params.every)
        flushed = flushed + #c:flush{ bytes = c.params.bytes }
        c:sleep(math.max(0, next_at - c:now()))
      end
    end)

    for _, id in ipairs{ "reader-2", "reader-1", "writer-1" } do
      local node = c:node(id)
      c:sleep(c.params.calm)
      node:restart{ down = c.params.down, grace = "45s" }
      c:sleep("200ms") -- the interval between two probes
      c:wait(function() return node:ready() end, "1m", id .. " is ready again")
    end
    c:wait(function() return flushed == c.params.files end, "5m", "all files are flushed")
    c:settle("1m")
    c:check(#c:manifest() == c.params.files, "files are missing in the manifest")
  end,
}
