-- Three minutes of random faults on a small cluster, with one node down at a time. Each random seed picks its own kinds
-- of faults, and all properties are checked meanwhile. Afterwards the cluster must recover by itself, before any node
-- is restarted; the final checks verify that.
local load = require "_load"

return {
  name = "nemesis-storm",
  about = "A cluster under load undergoes three minutes of random faults. Afterwards every file reaches every node.",
  phase = 3,
  params = { bytes = "1B..200KiB", flush_every = "600ms", release = "current" },
  limit = "2h",
  cluster = function(params)
    return { writers = 2, compactors = 1, readers = 2, release = params.release }
  end,

  run = function(c)
    load.begin(c, 180)
    c:nemesis{ every = "2s..10s", heal = "3s..20s", until_ = "3m", max_down = 1 }
    c:sleep("3m")
  end,
}
