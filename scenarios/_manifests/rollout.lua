-- replisim run model-k8s-rollout --manifests arc.yaml
local load = require "replisim.load"

-- Clients write from the start. `replisim check --scenarios` sets the data and the load.
return load.scenario {
  name = "model-k8s-rollout",
  about = "All workloads replace their pods at the same time under load, as in `helm upgrade`.",
  -- These are the defaults for `run` and `sweep`. A write has `bytes`.
  params = { files = 100, file_size = "20MiB", rate = "5/s", bytes = "64KiB" },
  -- Set your own objectives here. `replisim run --help` lists the other limits, such as `visible.p99`.
  expect = {
    judge = "clients", -- On Arc's releases, violations of properties are only reported.
    at_most = { lost = 0, never_visible = 0, wrong_rows = "0s", incomplete = "10s",
      no_reader = "30s", no_writer = "30s" },
  },
  closing = "short",

  run = function(c)
    c:sleep("15s..20s")
    for _, set in ipairs(c:controllers()) do
      if set:status().held then -- With OnDelete or a partition, an operator completes the rollout.
        set:patch{ updateStrategy = { type = "RollingUpdate", rollingUpdate = { partition = 0 } } }
      end
      set:rollout{ wait = false }
    end
    for _, set in ipairs(c:controllers()) do set:wait(c.params.timeout) end
    c:sleep("30s")
  end,
}
