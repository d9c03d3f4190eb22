-- replisim run model-k8s-writer-crash --manifests arc.yaml
local load = require "replisim.load"

-- Clients write from the start. `replisim check --scenarios` sets the data and the load.
return load.scenario {
  name = "model-k8s-writer-crash",
  about = "Under load, a writer's process crashes, and later its Node loses power for a minute.",
  -- These are the defaults for `run` and `sweep`. A write has `bytes`.
  params = { files = 100, file_size = "20MiB", rate = "5/s", bytes = "64KiB" },
  -- Set your own objectives here. `replisim run --help` lists the other limits, such as `no_writer`.
  -- A crash can destroy the newest writes, so only the loss of files that had time to be copied counts.
  expect = {
    judge = "clients", -- On Arc's releases, violations of properties are only reported.
    at_most = { avoidable_loss = 0, unregistered = 0, wrong_rows = "0s", incomplete = "10s" },
  },
  closing = "short",

  run = function(c)
    local function recover(duration)
      c:sleep(duration)
      for _, set in ipairs(c:controllers()) do set:wait(c.params.timeout) end
    end
    local writer = c:node("writer-1") -- The first writer begins as the leader and the primary.
    c:sleep("15s..20s")
    writer:kill{ host = false }
    recover("40s..50s")
    c:machine(writer):power_off{ for_ = "1m" }
    recover("90s")
    c:sleep("30s")
  end,
}
