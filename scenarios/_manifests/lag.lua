-- replisim lag arc.yaml
local load = require "replisim.load"
local parse = require("replisim.tables").parse

-- Only several flushes in a row show whether the backlog grows.
local FLUSHES_MIN, FLUSHES_WAIT_S = 6, 600

-- Clients write from the start. Each window is a column of the report.
return load.scenario {
  name = "model-k8s-lag",
  about = "Clients write steadily, and then all workloads replace their pods, as in `helm upgrade`.",
  -- With `assumed_load`, the load is that of `replisim check` even without a load option.
  params = { assumed_load = true },
  closing = "short",

  run = function(c, clients)
    local sets = c:controllers() -- This is an error without --manifests.
    local timeout_s = parse("duration", c.params.timeout)
    local function await_flush(time)
      local began_s = c:now()
      while c:write_stage(time) == "buffered" do c:sleep(1) end
      return c:now() - began_s
    end

    c:window("steady")
    local flush_count = 0
    c:go(function()
      while flush_count < FLUSHES_MIN do
        c:sleep(1)
        await_flush(c:now())
        flush_count = flush_count + 1
      end
    end)
    c:sleep("40s..45s")
    local buffered_s = await_flush("30s") -- The window outlasts a long buffer age.
    while flush_count < FLUSHES_MIN and c:now() < FLUSHES_WAIT_S do c:sleep(1) end
    local steady_s = c:now()
    -- A rollout flushes and copies files early, so the steady writes must be visible before it begins.
    c:window("rollout")
    c:sleep("10s")
    buffered_s = buffered_s + await_flush(steady_s)
    local deadline_s = c:now() + timeout_s
    while c:write_stage(steady_s) ~= "visible" and c:now() < deadline_s do c:sleep(1) end
    -- Otherwise the rollout would meet nearly empty buffers with every seed.
    if buffered_s > 0 then c:sleep(c.rng:int(0, math.ceil(buffered_s))) end

    deadline_s = c:now() + timeout_s
    for _, set in ipairs(sets) do
      if set:status().held then -- With OnDelete or a partition, an operator completes the rollout.
        set:patch{ updateStrategy = { type = "RollingUpdate", rollingUpdate = { partition = 0 } } }
      end
      set:rollout{ wait = false }
    end
    for _, set in ipairs(sets) do set:wait(c.params.timeout) end
    -- A pod can be ready while it refuses queries or writes. The load continues, so that such an outage is measured whole.
    repeat
      while c:has_outage() and c:now() < deadline_s do c:sleep(1) end
      if clients:status().refused > 0 then clients:write() end -- At a low rate, no other write may follow.
      c:sleep("15s")
    until not c:has_outage() or c:now() >= deadline_s
  end,
}
