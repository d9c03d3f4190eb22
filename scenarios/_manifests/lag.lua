-- replisim lag arc.yaml
local load = require "replisim.load"

-- Clients write from the start. Each window is a column of the report.
return load.scenario {
  name = "model-k8s-lag",
  about = "Clients write steadily, and then all workloads replace their pods, as in `helm upgrade`.",
  -- With `assumed_load`, the load is that of `replisim check` even without a load option.
  params = { assumed_load = true },
  closing = "short",

  run = function(c)
    local sets = c:controllers() -- This is an error without --manifests.
    c:window("steady")
    c:sleep("40s..45s")
    c:window("rollout")
    c:sleep("10s") -- The last steady writes must become visible before the first pod stops.
    for _, set in ipairs(sets) do
      if set:status().held then -- With OnDelete or a partition, an operator completes the rollout.
        set:patch{ updateStrategy = { type = "RollingUpdate", rollingUpdate = { partition = 0 } } }
      end
      set:rollout{ wait = false }
    end
    for _, set in ipairs(sets) do set:wait(c.params.timeout) end
    c:sleep("15s")
  end,
}
