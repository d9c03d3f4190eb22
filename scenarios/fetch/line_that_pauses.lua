-- A radio link carries a steady stream, but stalls for half of every minute. During a stall an attempt may time out,
-- the next dial may fail, and every node behind the link misses enough heartbeats to look unhealthy. None of that makes
-- the current peer worse than the others, which would have to start from the first byte. A node that blames the peer
-- for the stall keeps switching peers, and never gets the file.
return {
  name = "fetch-line-that-pauses",
  about = "A large file crosses a slow link that stalls for half of every minute. It arrives in less than twice the ideal transfer time.",
  phase = 3,
  params = { size = 4000000, rate = 25000, up = 30, pause = 31 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  limit = "2h",
  breaks = { arc = "every-wait-bounded", phase3 = "every-wait-bounded" },

  run = function(c)
    local p, reader = c.params, c:node("reader-1")
    local path, is_over
    c:go(function()
      while not is_over do
        c.net:link(reader, "all", { bandwidth = p.rate .. "B/s" })
        c:sleep(p.up)
        c.net:link(reader, "all", { bandwidth = p.rate .. "B/s", stall = p.pause })
        c:sleep(p.pause)
      end
    end)
    path = c:flush{ files = 1, bytes = p.size }[1]
    local due = p.size / p.rate * (p.up + p.pause) / p.up
    while not reader:has(path) and c:now() < 2 * due do c:sleep("5s") end
    is_over = true
    c:metric("times as long as its size takes", c:now() / due)
    c:check(reader:has(path), "the file is missing after twice the expected transfer time")
    c:check(reader:stats().body_bytes < 2 * p.size, "most of the file was transferred more than once")
    c:sleep("1m")
  end,
}
