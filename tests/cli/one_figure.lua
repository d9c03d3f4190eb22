-- Pods are rolled, killed, paused or isolated at random while clients write, so that most figures of the outcome are above 0.
-- one_figure.py compares the limits and the chart with the printed figures.
local function statefulset(c, role)
  return c:statefulset { name = role .. "s", role = role, readinessProbe = { periodSeconds = 2 },
    volumeClaimTemplates = math.random(3) > 1 and { storage = "1Gi" } or nil }
end

local function disturb(c, sets)
  local kind, node = math.random(5), c.rng:pick(c:nodes { up = true })
  if kind <= 2 then
    sets[kind]:rollout { wait = false }
  elseif kind == 3 then
    node:kill { host = false }
  elseif kind == 4 then
    node:pause(math.random(3, 15))
  else
    c.net:isolate(node, { for_ = math.random(3, 25) })
  end
end

---@type replisim.Scenario
return {
  name = "one-figure",
  params = { windows = false },
  cluster = function()
    return { writers = math.random(2) == 1 and 1 or 3, readers = math.random(2),
      config = { ["ingest.max_buffer_age_ms"] = math.random(2) == 1 and 100 or 5000 } }
  end,
  shortcuts = true,
  closing = "short",
  expect = { properties = "report" },

  run = function(c)
    local sets = { statefulset(c, "writer"), statefulset(c, "reader") }
    c:flush { files = math.random(20), bytes = "1KiB" }
    c:clients { rate = "2/s", arrivals = "poisson", bytes = "4KiB",
      queries = math.random(2) == 1 and sets[2] or nil }
    for _, name in ipairs { "first", "second" } do
      if c.params.windows then c:window(name) end
      c:sleep("2s..8s")
      disturb(c, sets)
      c:sleep("15s..30s")
    end
  end,
}
