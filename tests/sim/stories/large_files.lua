-- Large files under different loads and faults. The test sim.pieces runs each case with coarse and with fine pieces.
-- Every case has a steady flush, for the lag, and replaces one pod, for the time until it is ready.

---@class LargeFilesCase
---@field files? integer how many files the cluster begins with
---@field bytes? string the size of those files
---@field new_bytes? string the size of each flushed file
---@field every? string the time between flushes
---@field readers? integer
---@field release? string
---@field volume? string what happens to the volume of the replaced pod
---@field network? table
---@field storage? table
---@field config? table
---@field fault? fun(c: replisim.Cluster) sets faults before the flushes begin

---@type table<string, LargeFilesCase>
local CASES = {
  default = {},
  gigabytes = { files = 8, bytes = "512MiB", new_bytes = "64MiB" },
  many_readers = { readers = 6, files = 20 },
  small_among_large = { new_bytes = "16KiB", every = "200ms" },
  shared_network = { network = { bandwidth = "125MB/s" } },
  fast_network = { network = { latency = "50us..100us" } },
  far_apart = { network = { latency = "8ms..12ms" } },
  cloud_disks = { storage = { read = "250MB/s", write = "125MB/s", latency = "500us..1500us" } },
  slow_reads = { storage = { read = "100MB/s" }, new_bytes = "16MiB", every = "2s" },
  kept_volume = { volume = "keep", files = 400 },
  slow_link = {
    files = 8,
    every = "10s",
    config = { replication_fetch_timeout_ms = 10000 },
    fault = function(c)
      c.net:link(c:nodes{ role = "writer" }, "reader-1", { bandwidth = "2MB/s" })
    end,
  },
  resets = {
    -- New files queue behind the refill. Smaller ones would overtake it, and leave the p99 to a single random reset.
    new_bytes = "20MiB",
    fault = function(c)
      c:every("4s", function()
        c.net:link("writer-1", "reader-1", { reset = 0.01 })
        c:sleep("1s")
        c.net:heal()
      end)
    end,
  },
  partitions = {
    network = { bandwidth = "250MB/s" },
    fault = function(c)
      c:every("5s", function()
        c.net:partition(c:nodes{ role = "writer" }, "reader-1", { for_ = "500ms" })
      end)
    end,
  },
  full_disk = {
    storage = { write = "250MB/s" },
    fault = function(c)
      c:at("4s", function() c:node("reader-1"):resize("1200MiB") end)
      c:at("25s", function() c:node("reader-1"):resize("1TiB") end)
    end,
  },
  resumed_by_arc = {
    release = "arc",
    files = 4,
    bytes = "256MiB",
    every = "10s",
    network = { bandwidth = "25MB/s" },
    config = { replication_fetch_timeout_ms = 20000 },
  },
}

return {
  name = "large-files",
  about = "Large files arrive at the same times in coarse and in fine pieces.",
  params = { case = "default", flushes = 40 },
  closing = "short",
  cluster = function(params)
    local case = CASES[params.case]
    return {
      writers = 2,
      readers = case.readers or 2,
      release = case.release,
      config = case.config,
      files = { count = case.files or 100, bytes = case.bytes or "20MiB" },
    }
  end,
  network = function(params) return CASES[params.case].network or {} end,
  storage = function(params) return CASES[params.case].storage or {} end,

  run = function(c)
    local case = CASES[c.params.case]
    if case.fault then case.fault(c) end
    local pod = c:node("reader-1"):replace{ identity = "stable", volume = case.volume or "lost" }
    for _ = 1, c.params.flushes do
      c:node("writer-1"):flush{ bytes = case.new_bytes or "8MiB" }
      c:sleep(case.every or "1s")
    end
    c:wait(function() return pod:ready() end, "20m", "the new pod has caught up")
    c:settle("5m")
  end,
}
