-- Steady ingest with the parameters that random_pieces.py draws. The arrivals depend on `arrivals` alone, so runs with
-- different seeds differ only in their latencies and in the nodes' own draws.
return {
  name = "random-load",
  about = "Large files arrive at a given rate, while a pod may refill its volume.",
  -- `arrivals` is 0 for even gaps, and otherwise the seed of a Poisson process. `shared` limits the sum of all traffic
  -- from the writers to the readers. With `old` files, the last reader joins with an empty volume when the ingest begins.
  params = { writers = 1, readers = 2, release = "current", workers = 4, bytes = 20971520, files = 60, gap = 1.0,
    arrivals = 0, old = 0, read = 125000000, write = 125000000, disk_latency = "1ms..3ms", link = 1250000000,
    latency = "200us..1ms", shared = 0 },
  closing = "short",
  limit = "100h",
  expect = { properties = "report" },
  cluster = function(p)
    return { writers = p.writers, readers = p.readers - (p.old > 0 and 1 or 0), release = p.release,
      config = { replication_pull_workers = p.workers }, files = { count = p.old, bytes = p.bytes } }
  end,
  storage = function(p) return { read = p.read, write = p.write, latency = p.disk_latency } end,
  network = function(p) return { bandwidth = p.link, latency = p.latency } end,

  run = function(c)
    local p = c.params
    if p.old > 0 then c:add{ role = "reader" } end
    if p.shared > 0 then c.net:link(c:writers(), c:readers(), { shared_bandwidth = p.shared }) end
    local state, flushed = p.arrivals, 0
    for index = 1, p.files do
      c:go(function()
        c:node("writer-" .. index % p.writers + 1):flush{ bytes = p.bytes }
        flushed = flushed + 1
      end)
      state = state * 48271 % 2147483647
      c:sleep(p.arrivals == 0 and p.gap or -p.gap * math.log(state / 2147483647))
    end
    c:wait(function() return flushed == p.files end, "10h")
    c:settle("30m")
  end,
}
