-- pires/kubernetes-elasticsearch-cluster #188, and its es-data.yaml. Two data nodes are a Deployment on emptyDir
-- without a readiness probe. A rolling update ends an old pod as soon as a new one has started, though that is still
-- copying from it. The issue asks for a probe that waits for the copy: after 30 s, with 10 s for an answer.
--
-- Here: two writers, with maxSurge and maxUnavailable at their default of 25%, which is one pod more and none less.
-- Their 20 files of 64 KiB take 10 s on the link, and no other node has them. The log is kept outside the nodes
-- ("ideal"), as Elasticsearch's masters keep it. `--set probe=true` adds the probe. Without it a new pod may first dial
-- the address of a pod that is gone, and join only after the last old one has begun to stop.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes: the last old pod serves within its grace until a new one has everything; with
--              `--set files=80` the grace is too short for that, and files are lost
--   arc-26.09  violates last-copy, liveness, scenario-check; loses files: the old pods do not wait for the copy
--   arc        violates last-copy, liveness, scenario-check; loses files: likewise
--   phase3     violates last-copy, liveness, scenario-check; loses files: likewise
--   phase2     violates last-copy, liveness, scenario-check; loses files: likewise
local load, watch = require("_load"), require("_watch")

return {
  name = "kubernetes-surge-without-probe",
  about = "A Deployment on scratch volumes has no readiness probe, so a rollout stops the old pods too "
    .. "early. They hand over their files within the grace period.",
  params = { files = 20, probe = false },
  cluster = function(params)
    return {
      writers = 2, readers = 0, consensus = { kind = "ideal", delay = "5ms..50ms" },
      files = { count = params.files, bytes = "64KiB" },
    }
  end,
  network = { bandwidth = "1Mbit/s" },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2.."] = "last-copy" },
  source = "Stays in 27.01: coordinator.go, Stop, does not wait until a peer has the node's "
    .. "files.",

  run = function(c)
    local paths = load.registered(c)
    local data = c:deployment{
      name = "data", role = "writer", start_delay = "1s..3s",
      readinessProbe = c.params.probe and { initialDelaySeconds = 30, timeoutSeconds = 10 },
    }
    data:rollout{ wait = false }
    c:wait(function() return #watch.events(data, "Terminating") == 2 end, "5m", "both old pods are terminating")
    local is_copied = c:node("writer-3"):holds_all() or c:node("writer-4"):holds_all()
    c:check(is_copied == c.params.probe, "the last old pod should stop before the copy ends only if there is no probe")
    data:wait()
    load.arrives(c, paths)
  end,
}
