-- Runs the same steps with and without controllers. test_service_rule.sh compares the outcomes.
local STEPS = {
  new_reader = function(c, readers)
    if readers then readers:scale(2, { wait = false }) else c:add { role = "reader" } end
  end,
  lost_volume = function(c)
    c:node("reader-1"):replace { identity = "stable", volume = "lost", start_delay = "5s" }
  end,
  stalling_peer = function(c)
    for _, writer in ipairs(c:nodes { role = "writer" }) do
      writer:hostile { kind = "slow-drip", for_ = "40s" }
    end
  end,
}

---@type replisim.Scenario
return {
  name = "with-controller",
  params = { step = "new_reader", controller = false },
  cluster = { writers = 3, readers = 1, files = { count = 40, bytes = "16MiB" } },
  network = { bandwidth = "100Mbit/s" },
  closing = "short",
  run = function(c)
    local function statefulset(role)
      return c.params.controller and c:statefulset { name = role .. "s", role = role,
        readinessProbe = { periodSeconds = 1, failureThreshold = 1 }, start_delay = 0, dns_delay = 0,
        publishNotReadyAddresses = true, volumeClaimTemplates = { storage = "10Gi" } }
    end
    statefulset("writer")
    local readers = statefulset("reader")
    c:clients { rate = "1/s" }
    c:sleep("10s")
    STEPS[c.params.step](c, readers)
    c:sleep("7m")
  end,
}
