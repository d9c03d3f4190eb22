-- Pods and data both turn over quickly: three writers flush, files are merged, rewritten and deleted within seconds,
-- often the same ones, and merged files replicate slowly. Meanwhile pods are rotated, also onto new volumes, killed,
-- stopped and cut off. Every row that was committed and not deleted must still exist, exactly once.
local load = require "_load"

return {
  name = "nemesis-turnover",
  about = "Files are merged, rewritten and deleted for two minutes while pods are rotated, killed and cut off. No row is lost or duplicated.",
  phase = 3,
  params = { bytes = "1KiB..20KiB", flush_every = "700ms", release = "current" },
  limit = "2h",
  cluster = function(params)
    return { writers = 3, compactors = 1, readers = 2, release = params.release }
  end,
  network = { bandwidth = "3Mbit/s" },

  run = function(c)
    load.begin(c, 120, { rewrite = "4s", delete = "3s", compact = "3s" })
    c:nemesis{ faults = { "rotate" }, every = "8s..16s", until_ = "2m" }
    c:nemesis{ faults = { "kill", "stop", "partition", "pause", "leader" }, swarm = false, every = "4s..12s",
      heal = "3s..12s", until_ = "2m" }
    c:sleep("2m")
    local merged = 0
    for _, file in ipairs(c:manifest()) do
      merged = merged + (file.path:find("compacted", 1, true) and 1 or 0)
    end
    c:check(merged > 0, "nothing was merged")
  end,
}
