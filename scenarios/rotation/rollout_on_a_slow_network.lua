-- Pods on scratch volumes are replaced one after the other while the writers ingest files. The network is so slow that
-- the newest files are always in transit. Each pod has to hand them over before it exits; if one were lost, no later
-- pod would become ready, and the rollout would be stuck.
return {
  name = "rotation-rollout-on-a-slow-network",
  about = "Pods are rolled onto empty scratch volumes under load, on a slow network. No file is lost.",
  phase = 4,
  params = { every = "500ms", bytes = "128KiB" },
  cluster = { writers = 2, readers = 2 },
  network = { latency = "10ms..30ms", bandwidth = "20Mbit/s" },
  closing = "short",
  breaks = { arc = "registers-all", phase3 = "last-copy", phase2 = "last-copy" },

  run = function(c)
    local is_over, count = false, 0
    for _, writer in ipairs(c:writers()) do
      c:go(function()
        while not is_over do
          count = count + #writer:flush{ files = 1, bytes = c.params.bytes }
          c:sleep(c.params.every)
        end
      end)
    end
    c:sleep("5s")
    c:rotate{ volume = "lost", ready_timeout = "3m" }
    is_over = true
    c:settle("5m")
    c:check(#c:manifest() >= count, "files are missing in the manifest")
  end,
}
