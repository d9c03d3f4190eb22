-- Kubernetes, "Force Delete StatefulSet Pods"
-- (kubernetes.io/docs/tasks/run-application/force-delete-stateful-set-pod/), and #64869. A Node loses the control
-- plane. After five minutes its pod is marked for deletion, but is not replaced, since no kubelet confirms its end.
-- `kubectl delete --force --grace-period=0` frees the name. If the old pod still runs and reaches its peers, two
-- members have one identity, and the page warns of a split brain.
--
-- Here: that happens to the leader of three writers on emptyDir. Both pods run for two minutes and take files, and then
-- the kubelet is back and ends the old one.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes: the old pod goes on under an alias, and the files of both are copied at once
--   arc-27.01  violates mac-binds-all, lists-members, registers-all, converges, liveness; may violate query-complete:
--              the old pod's leave notice removes the new pod, which never joins again
--   arc-26.09  violates registers-all, liveness, scenario-check; loses files: nobody fetches the old pod's last files,
--              and the new pod's are not registered
--   arc        violates registers-all, converges, liveness, scenario-check; loses files: likewise, and the new pod does
--              not fetch files that bear its name
--   phase3     violates registers-all, converges, liveness, scenario-check; loses files: likewise
--   phase2     violates registers-all, converges, liveness, scenario-check; loses files: likewise
local load = require("_load")

return {
  name = "kubernetes-forced-deletion",
  about = "A pod on a Node that has lost the control plane is force-deleted, so two pods run with one "
    .. "identity. No file is lost.",
  params = { both = "90s", every = "10s" },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2.."] = "registers-all" },
  source = "Stays in 27.01: coordinator.go, handleLeaveNotify, removes the new pod, and "
    .. "discoveryShouldRun keeps it from joining again, so its journal finds no leader.",

  run = function(c)
    local set = c:statefulset{ name = "db", role = "writer", readinessProbe = {} }
    local old = set:pod(0)
    local machine = c:machine(old)
    local stop_load = load.start(c, c.params.every)
    machine:disconnect{}
    c:sleep("6m")
    c:check(set:pod(0) == old and set:status().terminatingReplicas == 1, "the pod does not hang in Terminating")

    old:delete_pod{ force = true }
    c:sleep("30s")
    local new = set:pod(0)
    c:check(new ~= old and new:up() and old:up(), "there are not two pods of one name")
    local of_old, of_new = old:flush{ files = 3, bytes = "4KiB" }, new:flush{ files = 3, bytes = "4KiB" }
    c:sleep(c.params.both)
    machine:recover()
    c:wait(function() return not old:up() end, "1m", "the kubelet ends the old pod")
    set:wait()
    for _, paths in ipairs{ stop_load(), of_old, of_new } do load.arrives(c, paths) end
  end,
}
