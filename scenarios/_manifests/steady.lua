-- replisim run model-k8s-steady --manifests arc.yaml
local load = require "replisim.load"

-- Clients write from the start. `replisim check` sets the data and the load.
return load.scenario {
  name = "model-k8s-steady",
  about = "Clients write for 40 s without any fault, which shows how long rows take to become visible.",
  -- These are the defaults for `run` and `sweep`. A write has `bytes`.
  params = { files = 100, file_size = "20MiB", rate = "5/s", bytes = "64KiB", replaces_pods = false },
  -- Set your own objectives here. `replisim run --help` lists the other limits, such as `visible.p99`.
  expect = {
    judge = "clients", -- On Arc's releases, violations of properties are only reported.
    at_most = { lost = 0, never_visible = 0, wrong_rows = "0s", incomplete = "10s" },
  },
  closing = "short",

  run = function(c)
    c:controllers() -- This is an error without --manifests.
    c:sleep("40s")
  end,
}
