local NODES = "https://kubernetes.io/docs/concepts/architecture/nodes/"
local DRAIN = "https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/"
local BUDGET = "https://kubernetes.io/docs/tasks/run-application/configure-pdb/"
local DISRUPTIONS = "https://kubernetes.io/docs/concepts/workloads/pods/disruptions/"
local FORCE = "https://kubernetes.io/docs/tasks/run-application/force-delete-stateful-set-pod/"
local TAINTS = "https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/"
local AFFINITY = "https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/"

return function(t, rule)
  -- Puts all three pods on Node a, and leaves Node b empty.
  local function crowded(c, budget)
    local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel", machines = { "a" }, podDisruptionBudget = budget, start_delay = 4 })
    set:patch{ machines = { "a", "b" } }
    return set, c:machine("a")
  end

  rule("a cordoned machine keeps its pods and gets no new ones", NODES .. "#manual-node-administration", function(c)
    local set, machine = crowded(c)
    machine:cordon()
    c:sleep(60)
    set:scale(5)
    t.same(t.times(set, "Terminating"), "")
    t.same(set:pod(3):pod().machine .. set:pod(4):pod().machine, "bb")
  end)

  rule("a drain without a budget evicts all at once", DISRUPTIONS .. "#pdb-example", function(c)
    local set, machine = crowded(c)
    t.same(machine:drain(), true)
    t.same(t.times(set, "Terminating"), "0 0 0")
  end)

  rule("a drain grants the grace, and returns when the pods are gone",
    DRAIN .. "#use-kubectl-drain-to-remove-a-node-from-service", function(c)
    local set = c:statefulset(t.timed{ terminationGracePeriodSeconds = 12 })
    set:pod(0):pause(20)
    t.same(c:machine(set:pod(0)):drain(), true)
    t.same(("%g %s"):format(c:now(), t.times(set, "Exited")), "12 12")
  end)

  -- The Kubernetes docs say only that kubectl retries. The 5 s interval comes from kubectl's source.
  rule("a drain keeps to the budget, and asks again every 5 s", DISRUPTIONS .. "#pod-disruption-budgets", function(c)
    local set, machine = crowded(c, { minAvailable = 2 })
    t.same(machine:drain(), true)
    t.same(t.times(set, "Terminating") .. ", " .. t.times(set, "Ready"), "0 10 20, 7 17")
  end)

  rule("drains of several machines share the budget", DRAIN .. "#draining-multiple-nodes-in-parallel", function(c)
    local set = c:statefulset(t.timed{ podDisruptionBudget = { maxUnavailable = 1 }, start_delay = 4 })
    c:machine(set:pod(0)):drain{ wait = false }
    c:machine(set:pod(1)):drain()
    t.same(t.told(set, "Terminating"), "0 Terminating web-0, 10 Terminating web-1")
  end)

  rule("controllers that name one budget share it", BUDGET .. "#arbitrary-controllers-and-selectors", function(c)
    local budget, nodes = { name = "all", minAvailable = "50%", other_pods = 2 }, c:nodes()
    local web = c:statefulset(t.timed{ nodes = { nodes[1], nodes[2] }, placement = { "a", "a" }, podDisruptionBudget = budget })
    local db = c:statefulset(t.timed{ name = "db", nodes = { nodes[3] }, placement = { "b" }, podDisruptionBudget = budget })
    t.same(db:status().disruptionsAllowed, 2)
    c:machine("a"):drain{ wait = false }
    t.same(web:status().readyReplicas .. " " .. db:status().disruptionsAllowed, "0 0")
  end)

  rule("a budget without a limit allows no eviction", BUDGET .. "#specifying-a-poddisruptionbudget", function(c)
    local set, machine = crowded(c, { name = "empty" })
    t.same(machine:drain{ timeout = 30 }, nil)
    t.same(#set:events(), 0)
  end, t.without_effect("m:drain"))

  rule("percentages of a budget are rounded up", BUDGET .. "#rounding-logic-when-specifying-percentages", function(c)
    local set = crowded(c, { minAvailable = "34%" })
    t.same(set:status().disruptionsAllowed, 1)
    set:patch{ podDisruptionBudget = { maxUnavailable = "34%" } }
    t.same(set:status().disruptionsAllowed, 2)
  end)

  rule("a budget of no disruptions makes a drain time out", BUDGET .. "#specifying-a-poddisruptionbudget", function(c)
    local set, machine = crowded(c, { maxUnavailable = 0 })
    local is_done, why = machine:drain{ timeout = 62 }
    t.same(("%s %g %s"):format(is_done, c:now(), why), "nil 62 pod web-0 cannot be evicted within its disruption budget")
    t.same(#set:events(), 0)
  end, t.without_effect("m:drain"))

  rule("a list of one budget is that budget", DISRUPTIONS .. "#pod-disruption-budgets", function(c)
    local set, machine = crowded(c, { { minAvailable = 2 } })
    t.same(machine:drain(), true)
    t.same(t.times(set, "Terminating"), "0 10 20")
  end)

  rule("a pod with two budgets is never evicted, unless it has not started",
    "https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/#how-api-initiated-eviction-works", function(c)
    local set, machine = crowded(c, { { maxUnavailable = 3 }, { minAvailable = 0, unhealthyPodEvictionPolicy = "AlwaysAllow" } })
    local is_done, why = machine:drain{ timeout = 60 }
    t.same(("%s %g %s"):format(is_done, c:now(), why), "nil 0 pod web-0 cannot be evicted: more than one disruption budget selects it")
    t.same(#set:events() + set:status().disruptionsAllowed, 0)
    set:pod(1):delete_pod()
    t.same(c:machine("b"):drain(), true)
  end, t.without_effect("m:drain"))

  -- The Kubernetes docs would allow this eviction, but the API server's source always requires one healthy pod.
  for _, budget in ipairs{ { maxUnavailable = 3 }, { minAvailable = 0 } } do
    rule("no pod is evicted while none is healthy, with " .. next(budget), BUDGET .. "#unhealthy-pod-eviction-policy", function(c)
      local set, machine = crowded(c, budget)
      for _, node in ipairs(set:pods()) do node:pause(100) end
      c:sleep(40)
      t.same(machine:drain{ timeout = 30 }, nil)
      set:patch{ podDisruptionBudget = false }
      t.same(machine:drain{ timeout = 30 }, true)
    end, t.without_effect("m:drain"))
  end

  rule("a rollout is not limited by the budget", DISRUPTIONS .. "#pod-disruption-budgets", function(c)
    crowded(c, { maxUnavailable = 0 }):rollout()
    t.same(c:now(), 21)
  end)

  rule("a deletion is not limited by the budget", DISRUPTIONS .. "#voluntary-and-involuntary-disruptions", function(c)
    local set = crowded(c, { maxUnavailable = 0 })
    set:pod(0):delete_pod()
    t.same(t.told(set, "Deleted"), "0 Deleted web-0")
  end)

  rule("pods that a rollout or a failure takes count against the budget", DISRUPTIONS .. "#pod-disruption-budgets", function(c)
    local set = crowded(c, { maxUnavailable = 2 })
    set:rollout{ wait = false }
    t.same(set:status().disruptionsAllowed, 1)
    set:pod(0):kill{ host = false }
    c:sleep("1ms")
    t.same(set:status().disruptionsAllowed, 0)
  end)

  rule("an unhealthy pod is evicted while the budget is just kept", BUDGET .. "#unhealthy-pod-eviction-policy", function(c)
    local set, machine = crowded(c, { minAvailable = 2 })
    set:pod(1):kill{ host = false }
    machine:drain{ timeout = 4 }
    t.same(t.told(set, "Terminating"), "0 Terminating web-1")
  end)

  rule("a pod that has not started is evicted under a broken budget", BUDGET .. "#unhealthy-pod-eviction-policy", function(c)
    local set = c:statefulset(t.timed{ podDisruptionBudget = { maxUnavailable = 0 } })
    set:pod(1):delete_pod()
    c:sleep(1)
    t.same(c:machine(set:pod(1)):drain{ timeout = 4 }, true)
    t.same(t.times(set, "Terminating"), "0 1")
  end)

  for policy, wanted in pairs{ IfHealthyBudget = "", AlwaysAllow = "0 Terminating web-1, 0 Terminating web-2" } do
    rule("unhealthy pods under a broken budget with " .. policy, BUDGET .. "#unhealthy-pod-eviction-policy", function(c)
      local set, machine = crowded(c, { minAvailable = 2, unhealthyPodEvictionPolicy = policy })
      set:pod(1):kill{ host = false }
      set:pod(2):kill{ host = false }
      machine:drain{ timeout = 4 }
      t.same(t.told(set, "Terminating"), wanted)
    end, t.without_effect("m:drain"))
  end

  rule("with anti-affinity a pod waits for a machine of its own", AFFINITY .. "#inter-pod-affinity-and-anti-affinity", function(c)
    local set = c:statefulset(t.timed{ machines = { "a", "b", "c" }, podAntiAffinity = true })
    c:machine("b"):drain()
    c:sleep(30)
    t.same(set:pod(1):pod().state, "Pending")
    c:machine("b"):uncordon()
    t.same(t.told(set, "FailedScheduling Scheduled"), "0 FailedScheduling web-1, 30 Scheduled web-1")
  end)

  -- In Kubernetes the pod stays pending until somebody deletes its claim. m:destroy does that too.
  rule("a local volume ties its pod to its machine, and goes with it", "https://kubernetes.io/docs/concepts/storage/volumes/#local", function(c)
    local path = c:flush()[1]
    c:settle()
    local set = c:statefulset(t.timed{ volumeClaimTemplates = { pinned = true } })
    local node, machine = set:pod(0), c:machine(set:pod(0))
    machine:drain()
    c:sleep(30)
    t.same(node:pod().state .. " " .. tostring(node:has(path)), "Pending true")
    machine:destroy()
    t.same(node:pod().machine .. " " .. tostring(node:has(path)), "machine-4 false")
    set:wait()
  end)

  -- The 50 s default is documented at https://kubernetes.io/docs/reference/node/node-status/#condition.
  rule("a silent machine is noticed after 50 s, and its pods are given up 300 s later", TAINTS .. "#taint-based-evictions", function(c)
    local set = c:deployment(t.timed())
    local node = set:pod(0)
    c:machine(node):disconnect{ for_ = 400 }
    c:sleep(399)
    t.same(tostring(node:up()) .. " " .. tostring(set:status().complete), "true true")
    c:sleep(2)
    t.same(t.told(set, "NotReady Terminating Created Exited"), "50 NotReady web-reader-1, 350 Terminating web-reader-1, "
      .. "350 Created web-reader-4, 400 Exited web-reader-1")
  end)

  rule("a machine that is not ready gets no new pods", NODES .. "#node-controller", function(c)
    local set = crowded(c)
    c:machine("b"):power_off()
    c:sleep(50)
    set:scale(4)
    t.same(set:pod(3):pod().machine, "a")
  end, t.without_effect("m:power_off"))

  rule("pods stay on a machine that is back within tolerationSeconds", TAINTS .. "#taint-based-evictions", function(c)
    local set = c:statefulset(t.timed{ tolerationSeconds = 20, terminationGracePeriodSeconds = 30 })
    c:machine(set:pod(0)):power_off{ for_ = 69 }
    c:machine(set:pod(1)):power_off{ for_ = 71 }
    c:sleep(80)
    t.same(t.told(set, "Terminating Started"), "70 Terminating web-1, 71 Started web-0, 76 Started web-1") -- web-0 is ready first
  end)

  rule("a shorter or milder fault of a machine does not end another", "docs/reference/scenario-api.md", function(c)
    local set = c:statefulset(t.timed())
    local first, second = c:machine(set:pod(0)), c:machine(set:pod(1))
    first:power_off{ for_ = 20 }
    first:power_off{ for_ = 1 }
    first:disconnect{ for_ = 2 }
    second:disconnect{ for_ = 30 }
    second:power_off{ for_ = 1 }
    c:sleep(10)
    set:pod(1):delete_pod{ grace = 1 }
    c:sleep(15)
    t.same(t.told(set, "Started Killing"), "3 Started web-1, 22 Started web-0")
  end)

  -- Kubernetes promises this only for a grace above 0. Simulated claims move at once; real ones may take 6 min more
  -- (https://kubernetes.io/docs/concepts/cluster-administration/node-shutdown/#storage-force-detach-on-timeout).
  rule("a StatefulSet does not replace a pod whose end nobody confirms", FORCE .. "#delete-pods", function(c)
    local set = c:statefulset(t.timed{ volumeClaimTemplates = {}, tolerationSeconds = 10, terminationGracePeriodSeconds = 30 })
    local node = set:pod(1)
    c:machine(node):power_off()
    c:sleep(200)
    t.same(node:pod().state .. t.times(set, "Created"), "Terminating")
    node:delete_pod{ force = true }
    set:wait()
    t.same(t.told(set, "Created Ready"), "200 Created web-1, 205 Ready web-1")
    t.same(set:pod(1), node)
  end)

  rule("the removal of its machine frees the name of such a pod", FORCE .. "#delete-pods", function(c)
    local set = c:statefulset(t.timed{ tolerationSeconds = 10, terminationGracePeriodSeconds = 30 })
    local machine = c:machine(set:pod(1))
    machine:power_off()
    c:sleep(200)
    machine:destroy()
    set:wait()
    t.same(t.told(set, "Terminating Created"), "60 Terminating web-1, 200 Created web-1")
  end)

  rule("a deletion by force on a disconnected machine gives two pods one identity", FORCE .. "#force-deletion", function(c)
    local set = c:statefulset(t.timed{ terminationGracePeriodSeconds = 30 })
    local old, machine = set:pod(1), c:machine(set:pod(1))
    machine:disconnect{ peers = false }
    c:sleep(60)
    t.same(c:node("writer-1"):members()[old.id] == "healthy", false)
    old:delete_pod{ force = true }
    set:wait()
    local new = set:pod(1)
    t.same(("%s %s %s %s"):format(new == old, new.id == old.id, old:up(), new:up()), "false true true true")
    machine:recover()
    t.same(old:up(), true) -- the kubelet never learned of the force deletion, and grants the grace period
    c:sleep(30)
    t.same(("%s %s %d"):format(old:up(), new:up(), #c:readers()), "false true 3")
  end)

  rule("a grace of 0 is a deletion by force", FORCE .. "#delete-pods", function(c)
    local set = c:statefulset(t.timed{ tolerationSeconds = 10 })
    c:machine(set:pod(1)):power_off()
    c:sleep(70)
    t.same(t.told(set, "Created Ready"), "60 Created web-1, 65 Ready web-1")
  end)

  rule("a pod that waits for its machine gets the claim of the one that was deleted by force", FORCE .. "#force-deletion", function(c)
    local path = c:flush()[1]
    c:settle()
    local set = c:statefulset(t.timed{ volumeClaimTemplates = { pinned = true } })
    local machine = c:machine(set:pod(1))
    machine:disconnect()
    c:sleep(60)
    set:pod(1):delete_pod{ force = true }
    t.same(set:pod(1):pod().state, "Pending")
    machine:recover()
    t.same(tostring(set:pod(1):up()) .. " " .. tostring(set:pod(1):has(path)), "false true")
    set:wait()
  end)

  rule("a drain with a timeout of 0 has none", "https://kubernetes.io/docs/reference/kubectl/generated/kubectl_drain/", function(c)
    local _, machine = crowded(c, { minAvailable = 2 })
    t.same(machine:drain{ timeout = 0 }, true)
  end)

  -- The Kubernetes docs make restarts the kubelet's job, and do not cover an unreachable control plane.
  rule("a disconnected kubelet restarts containers by itself",
    "https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#restart-policy", function(c)
    local set = c:statefulset(t.timed())
    c:machine(set:pod(0)):disconnect{ for_ = 100 }
    set:pod(0):kill{ host = false }
    c:sleep(101)
    t.same(t.told(set, "Started NotReady Ready"), "0 Started web-0, 50 NotReady web-0, 100 Ready web-0")
  end)
end
