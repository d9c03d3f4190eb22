-- replisim run model-k8s-rollout --manifests arc.yaml
---@type replisim.Scenario
return {
  name = "model-k8s-rollout",
  about = "All workloads replace their pods at the same time under load, as in `helm upgrade`.",
  -- Set your own data and load here. A write has `bytes`, and each workload gets `timeout`.
  params = { files = 100, file_size = "20MiB", rate = "5/s", bytes = "64KiB", timeout = "10m" },
  cluster = function(p) return { files = { count = p.files, bytes = p.file_size } } end,
  -- Set your own objectives here. `replisim run --help` lists the other limits, such as `no_reader`.
  expect = {
    judge = "clients", -- On Arc's releases, violations of properties are only reported.
    at_most = { lost = 0, never_visible = 0, wrong_rows = "0s", incomplete = "10s" },
  },
  closing = "short",
  limit = "24h",

  run = function(c)
    c:clients{ rate = c.params.rate, bytes = c.params.bytes }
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
