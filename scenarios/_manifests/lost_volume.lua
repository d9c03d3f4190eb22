-- replisim run model-k8s-lost-volume --manifests arc.yaml
local load = require "replisim.load"

-- Clients write from the start. `replisim check --scenarios` sets the data and the load.
return load.scenario {
  name = "model-k8s-lost-volume",
  about = "Under load, a reader returns with an empty volume, and must fetch all files again.",
  -- These are the defaults for `run` and `sweep`. A write has `bytes`. One pod refills its volume.
  params = { files = 100, file_size = "20MiB", rate = "5/s", bytes = "64KiB", refills = 1 },
  -- Set your own objectives here. `replisim run --help` lists the other limits, such as `no_reader`.
  expect = {
    judge = "clients", -- On Arc's releases, violations of properties are only reported.
    at_most = { lost = 0, never_visible = 0, wrong_rows = "0s", incomplete = "10s" },
  },
  closing = "short",

  run = function(c)
    c:controllers() -- This is an error without --manifests.
    local readers = c:nodes{ role = "reader" }
    assert(#readers > 0, "this scenario does not apply: the manifests have no reader")
    c:sleep("15s..20s")
    -- Successive seeds take the readers in turn.
    local reader = readers[c.seed % #readers + 1]
      :replace{ identity = "stable", volume = "lost", start_delay = "5s..10s" }
    c:sleep("1m")
    c:wait(function() return reader:holds_all() end, c.params.timeout, "the reader has all files")
    c:sleep("30s")
  end,
}
