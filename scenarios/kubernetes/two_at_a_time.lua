-- Kubernetes blog, "Maximum Unavailable Replicas for StatefulSet"
-- (kubernetes.io/blog/2022/05/27/maxunavailable-for-statefulset/). Five pods with maxUnavailable 2 are updated in three
-- batches: 4 and 3, 2 and 1, then 0. Its manifest has no probe and no volume claim, and each new pod runs after 1 to
-- 2 s. One use that it names is a writer with many readers.
--
-- Here: that writer and four readers, with 20 files at the start and one more every second. We add a readiness probe
-- with the default values; the volumes stay emptyDirs, so each batch takes two of five copies and votes with it.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-26.09  violates query-complete, liveness; may violate scenario-check; may lose files: only the writer votes,
--              and its log goes with its emptyDir; nobody leads again
--   arc        violates converges, registers-all, liveness; may violate scenario-check; may lose files: the new writer
--              does not fetch files that bear its own name
--   phase3     violates converges, registers-all, liveness; may violate scenario-check; may lose files: likewise
--   phase2     violates converges, registers-all, liveness; may violate scenario-check; may lose files: likewise
local load, watch = require("_load"), require("_watch")

return {
  name = "kubernetes-two-at-a-time",
  about = "Five pods on scratch volumes are updated two at a time under load. The cluster keeps its quorum and all files.",
  params = { files = 20, every = "1s", unavailable = 2 },
  cluster = { writers = 1, readers = 4 },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2..arc"] = "converges", ["arc-26.09.."] = "query-complete" },
  source = "Stays in 27.01: only writers vote (coordinator.go, handleJoinRequest), and catch-up "
    .. "ends without a leader (runCatchUpOnce).",

  run = function(c)
    local old = c:flush{ files = c.params.files, bytes = "4KiB" }
    c:settle("1m")
    local set = c:statefulset{
      name = "db", start_delay = "1s..2s", readinessProbe = {},
      updateStrategy = { rollingUpdate = { maxUnavailable = c.params.unavailable } },
    }
    local fewest_ready = watch.fewest_ready(c, set)
    local stop_load = load.start(c, c.params.every)
    set:rollout{}
    c:check(fewest_ready() == 5 - c.params.unavailable, "at worst " .. fewest_ready() .. " pods were ready")
    load.arrives(c, stop_load())
    load.arrives(c, old)
  end,
}
