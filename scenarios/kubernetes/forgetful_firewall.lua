-- Kubeflow Pipelines #4407, and librdkafka #3109. Azure's load balancer drops a connection after four idle minutes,
-- and notifies neither end. A job that sent a request every five minutes ran into timeouts, once a sidecar had
-- changed its keep-alive probes.
--
-- Here, twelve times faster, because nodes close idle connections within a minute: a firewall between all pods forgets
-- after 20 s, and a writer that does not lead registers a file every 25 s. Then the set is updated, with 25 s of quiet
-- after each pod.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes: it proposes a file again after a time-out
--   arc-26.09  passes: it dials anew after a pause of 20 s
--   arc        violates registers-all, liveness: a registration that meets a forgotten connection is not repeated
--   phase3     violates registers-all, liveness: only the leader registers files, with or without a firewall
--   phase2     violates registers-all, liveness: likewise
local load = require("_load")
local release_facts = require("replisim.tables").release_facts

return {
  name = "kubernetes-forgetful-firewall",
  about = "A firewall silently drops idle connections. Every file is still registered, and a rolling update completes.",
  params = { idle = "20s", pause = "25s" },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local set = c:statefulset{
      name = "db", role = "writer", minReadySeconds = c.params.pause,
      volumeClaimTemplates = { storage = "1Gi" }, readinessProbe = {},
    }
    c.net:firewall("all", "all", { idle = c.params.idle })
    local paths, late = {}, 0
    for index = 1, 4 do
      paths[index] = set:pod(1):flush{ bytes = "4KiB" }[1]
      c:sleep("1s")
      late = late + (set:pod(0):has(paths[index]) and 0 or 1)
      c:sleep(c.params.pause)
    end
    c:metric("files that took over a second", late)
    -- Some releases use no connection that was idle for 20 s.
    local is_renewed = release_facts[set:pod(1).release].renews_idle_connections
    c:check(late > 0 or is_renewed, "no registration met a forgotten connection")
    set:rollout{}
    load.arrives(c, paths)
  end,
}
