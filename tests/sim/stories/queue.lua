-- A single queue for tests/sim/ports/net/compare_queues.py. Files of equal size arrive as a Poisson process, and two readers
-- copy each one over the same bottleneck, which takes 0.2 s. Latencies and disks, which the formulas lack, are
-- negligible.
local BANDWIDTH, FILE_BYTES, SERVICE_S = "200MB/s", "20MB", 0.2

return {
  name = "queue",
  about = "Lag behind one bottleneck follows queueing theory.",
  -- `link` is node or shared. One worker serves files in order, and many share the link among them.
  params = { link = "node", workers = 1, load = 0.5, files = 100 },
  closing = "short",
  limit = "100h",
  cluster = function(params)
    return {
      readers = 2,
      consensus = { kind = "ideal", delay = "10us" },
      config = { replication_pull_workers = params.workers },
    }
  end,
  network = function(params)
    return { latency = "5us", bandwidth = params.link == "node" and BANDWIDTH or "1000Gbit/s" }
  end,
  storage = { read = "1000GB/s", write = "1000GB/s", latency = "1us", capacity = "100TiB" },

  run = function(c)
    local params = c.params
    if params.link == "shared" then c.net:link(c:writers(), c:readers(), { shared_bandwidth = BANDWIDTH }) end
    c:flush{ files = params.files, bytes = FILE_BYTES, rate = params.load / SERVICE_S, arrivals = "poisson" }
    c:settle("10m")
  end,
}
