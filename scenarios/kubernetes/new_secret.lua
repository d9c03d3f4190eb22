-- MongoDB, "Rotate Keys for Replica Sets" (mongodb.com/docs/manual/tutorial/rotate-key-replica-set/). Members accept
-- each other while they have one key in common. So the new key is added beside the old one and the members are
-- restarted one at a time, the primary last. A second round of restarts takes the old key away.
--
-- Here: three writers are updated OnDelete, so that the scenario can restart the leader last. A node signs with only
-- one of its two secrets, so three rounds are needed. A file is flushed every 2 s, and none may wait for a minute.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-27.01  may violate query-complete, liveness, cancel-stops-work: it also ignores the second secret, but
--              registers the files afterwards
--   arc-26.09  violates registers-all, liveness; may violate query-complete: it ignores the second secret, so pods
--              refuse each other in the second round
--   arc        violates registers-all, query-complete, liveness: likewise
--   phase3     violates registers-all, liveness; may violate query-complete: likewise
--   phase2     violates registers-all, query-complete, liveness: likewise
local load, watch = require("_load"), require("_watch")

local OLD, NEW = "this-year", "next-year"

local function leader_last(c, nodes)
  c:wait(function() return c:leader() ~= nil end, "1m", "the cluster has a leader")
  local ordered = { c:leader() }
  for _, node in ipairs(nodes) do
    if node ~= c:leader() then table.insert(ordered, 1, node) end
  end
  return ordered
end

return {
  name = "kubernetes-new-secret",
  about = "The shared secret is changed under load in three rounds of OnDelete updates, with the leader last. Every file reaches every pod.",
  params = { every = "2s" },
  cluster = { writers = 3, readers = 0, config = { shared_secret = OLD } },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2..arc-26.09"] = "registers-all" },
  source = "In 27.01 a journal retries the registrations (registration_outbox.go, run). There is "
    .. "still one secret (coordinator.go, handleJoinRequest), and a refused pod reports ready "
    .. "(runCatchUpOnce).",

  run = function(c)
    local set = c:statefulset{
      name = "db", role = "writer", updateStrategy = { type = "OnDelete" },
      volumeClaimTemplates = { storage = "1Gi" }, readinessProbe = { periodSeconds = 5 },
    }
    local stop_load = load.start(c, c.params.every)
    for round, config in ipairs{
      { shared_secret = OLD, second_shared_secret = NEW },
      { shared_secret = NEW, second_shared_secret = OLD },
      { shared_secret = NEW },
    } do
      set:patch{ config = config }
      for count, node in ipairs(leader_last(c, set:pods())) do
        node:delete_pod{}
        c:wait(function()
          local status = set:status()
          return status.updatedReplicas == count and status.readyReplicas == 3
        end, "2m", "the pod is back in round " .. round)
        c:settle("1m")
      end
    end
    c:check(#watch.events(set, "Started") == 9, "not every pod was replaced three times")
    load.arrives(c, stop_load())
  end,
}
