---@type replisim.Scenario
return {
  name = "model-rollout",
  about = "StatefulSets are rolled under load. No write is lost, and each is visible within 10 s.",
  params = { files = 20 },
  cluster = { writers = 3, readers = 2, config = { failover_enabled = true } },
  expect = { lost = 0, at_most = { ["visible.max"] = "10s" } },

  run = function(c)
    local function statefulset(role)
      return c:statefulset{
        name = "arc-" .. role, role = role,
        volumeClaimTemplates = { storage = "10Gi" }, readinessProbe = { periodSeconds = 5 },
      }
    end
    local writers, readers = statefulset("writer"), statefulset("reader")
    c:flush{ files = c.params.files }
    -- Clients run in the background. The limit applies to ready readers.
    c:clients{ rate = "60/min", writes = writers, queries = readers }
    c:sleep("10s")
    readers:rollout{} -- waits until every pod is replaced
    writers:rollout{}
    c:sleep("10s")
  end,
}
