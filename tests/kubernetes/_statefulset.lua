local PAGE = "https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/"
local FIVE = { cluster = { writers = 1, readers = 5, consensus = "ideal" } }

return function(t, rule)
  local function rolling(update) return { rollingUpdate = update } end

  rule("an update goes from the highest ordinal down, each after the last is ready", PAGE .. "#rolling-updates", function(c)
    local set = c:statefulset(t.timed())
    set:rollout()
    t.same(t.told(set, "Terminating Ready"),
      "0 Terminating web-2, 5 Ready web-2, 5 Terminating web-1, 10 Ready web-1, 10 Terminating web-0, 15 Ready web-0")
    t.same(c:now(), 15)
  end)

  rule("an update waits minReadySeconds more", PAGE .. "#minimum-ready-seconds", function(c)
    local set = c:statefulset(t.timed{ minReadySeconds = 10 })
    set:rollout()
    t.same(t.times(set, "Terminating"), "0 15 30")
    t.same(c:now(), 45)
  end)

  -- The Kubernetes docs do not count the IP address as part of a pod's identity. In the simulation it always changes.
  rule("a pod keeps its identity and its claim, and gets a new address", PAGE .. "#pod-identity", function(c)
    local path = c:flush()[1]
    c:settle()
    local set = c:statefulset(t.timed{ volumeClaimTemplates = { storage = "1Gi" } })
    local node, address = set:pod(2), set:pod(2).addr
    node:delete_pod()
    t.same(set:pod(2), node)
    t.same(node:up(), false)
    t.same(node:has(path), true)
    t.same(node.addr == address, false)
  end)

  -- An expanded claim keeps its size because it outlives its pods.
  rule("a claim is as large as it says", PAGE .. "#stable-storage", function(c)
    local set = c:statefulset(t.timed{ replicas = 2, volumeClaimTemplates = { storage = "1Mi" } })
    local path = c:flush{ bytes = "2MiB" }[1]
    c:sleep(20)
    t.same(c:node("reader-3"):has(path), true)
    t.same(set:pod(0):has(path), false)
    for _, node in ipairs(set:pods()) do node:resize("1Gi") end
    set:rollout()
    c:settle()
  end)

  rule("a crash within minReadySeconds begins the count anew", PAGE .. "#minimum-ready-seconds", function(c)
    local set = c:statefulset(t.timed{ minReadySeconds = 30 })
    c:at(10, function() set:pod(2):kill{ host = false } end)
    set:rollout()
    local again = tonumber(t.times(set, "Ready"):match("^5 (%S+)"))
    t.same(t.times(set, "Terminating"), ("0 %g %g"):format(again + 30, again + 65))
  end)

  rule("pods below the partition stay, and come back with their old revision", PAGE .. "#partitions", function(c)
    local set = c:statefulset(t.timed{ updateStrategy = rolling{ partition = 2 } })
    set:rollout{ crash_after = "1h" }
    t.same(t.told(set, "Terminating"), "0 Terminating web-2")
    set:pod(0):delete_pod()
    set:wait()
    t.same(set:status().updatedReplicas, 1)
    set:patch{ updateStrategy = rolling{ partition = 0 } }
    set:wait()
    t.same(t.told(set, "Terminating"), "0 Terminating web-2, 5 Terminating web-0, 10 Terminating web-1, 15 Terminating web-0")
    t.same(set:status().updatedReplicas, 3)
  end)

  rule("a partition above the replicas updates nothing", PAGE .. "#partitions", function(c)
    local set = c:statefulset(t.timed{ updateStrategy = rolling{ partition = 7 } })
    set:rollout()
    c:sleep(60)
    t.same(#set:events(), 0)
  end, t.without_effect("set:rollout"))

  -- The docs say that a maxUnavailable percentage is rounded up. The controller's source rounds down, to at least 1.
  rule("a percentage that comes to less than one pod allows one", PAGE .. "#maximum-unavailable-pods", function(c)
    local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel", updateStrategy = rolling{ maxUnavailable = "1%" } })
    set:rollout()
    t.same(t.times(set, "Terminating"), "0 5 10")
  end)

  rule("maxUnavailable replaces several, and a percentage is rounded down", PAGE .. "#maximum-unavailable-pods", function(c)
    local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel", updateStrategy = rolling{ maxUnavailable = "59%" } })
    set:rollout()
    t.same(t.told(set, "Terminating"),
      "0 Terminating web-4, 0 Terminating web-3, 5 Terminating web-2, 5 Terminating web-1, 10 Terminating web-0")
  end, FIVE)

  rule("with OrderedReady those come back in order", PAGE .. "#deployment-and-scaling-guarantees", function(c)
    local set = c:statefulset(t.timed{ updateStrategy = rolling{ maxUnavailable = 2 } })
    set:rollout()
    t.same(t.told(set, "Terminating Created"), "0 Terminating web-2, 0 Terminating web-1, 0 Created web-1, "
      .. "5 Created web-2, 10 Terminating web-0, 10 Created web-0")
  end)

  -- The expected events of the next rules follow the source of the controller in Kubernetes 1.34.
  for _, case in ipairs{
    { "without the feature gate Parallel ignores a lower pod that is down", {}, "0 web-2, 5 web-1, 10 web-0" },
    { "with maxUnavailable any pod that is down counts", { maxUnavailable = 1 }, "23 web-2, 28 web-1, 33 web-0" },
    { "a pod below the partition counts too", { maxUnavailable = 1, partition = 1 }, "23 web-2, 28 web-1" },
    { "a pod that is down is replaced in its turn", { maxUnavailable = 2 }, "0 web-2, 5 web-1, 10 web-0" },
  } do
    rule(case[1], PAGE .. "#maximum-unavailable-pods", function(c)
      local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel", updateStrategy = rolling(case[2]), start_delay = 20 })
      set:pod(0):delete_pod() -- ready after 23 s
      set:rollout{ start_delay = 2 }
      t.same(t.told(set, "Terminating"):gsub(" Terminating", ""), "0 web-0, " .. case[3])
    end)
  end

  rule("the feature gate holds for all StatefulSets", PAGE .. "#maximum-unavailable-pods", function(c)
    c:statefulset{ name = "other", role = "writer", updateStrategy = rolling{ maxUnavailable = 1 } }
    local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel" })
    set:pod(0):kill{ host = false }
    set:rollout()
    t.same(t.times(set, "Terminating"), "3 8 13")
  end)

  rule("with the feature gate a broken pod stops a Parallel rollback", PAGE .. "#forced-rollback", function(c)
    local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel", updateStrategy = rolling{ maxUnavailable = 1 } })
    set:rollout{ crash_after = 1, wait = false }
    c:sleep(100)
    set:undo{ wait = false }
    c:sleep(100)
    t.same(t.told(set, "Terminating"), "0 Terminating web-2")
  end, t.without_effect("set:undo"))

  -- Pod 2 is broken, and Parallel recreates the deleted pod at once.
  for _, case in ipairs{
    { "without a strategy a deleted pod gets the new revision", nil, 0, 2 },
    { "with an empty rollingUpdate a deleted pod gets the new revision", { type = "RollingUpdate", rollingUpdate = {} }, 0, 2 },
    { "with a type alone a pod below currentReplicas keeps its revision", { type = "RollingUpdate" }, 0, 1 },
    { "with a type alone the highest old pod gets the new revision", { type = "RollingUpdate" }, 1, 2 },
  } do
    rule(case[1], PAGE .. "#rolling-updates", function(c)
      local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel", updateStrategy = case[2] })
      set:rollout{ crash_after = 1, wait = false }
      c:sleep(20)
      set:pod(case[3]):delete_pod()
      t.same(set:status().updatedReplicas, case[4])
    end)
  end

  -- The probe distinguishes the second revision from the first: its pod is ready after 9 s instead of 5 s.
  for _, case in ipairs{
    { "a revision becomes current when its pods are ready, before they are available", { minReadySeconds = 100 }, "9 29" },
    { "with OnDelete no revision becomes current", { updateStrategy = { type = "OnDelete" } }, "9 25" },
  } do
    rule(case[1], PAGE .. "#partitions", function(c)
      case[2].replicas = 1
      local set = c:statefulset(t.timed(case[2]))
      set:rollout{ readinessProbe = { path = "/healthz", initialDelaySeconds = 7, periodSeconds = 1 }, wait = false }
      set:pod(0):delete_pod()
      c:sleep(20)
      set:rollout{ updateStrategy = { type = "RollingUpdate", rollingUpdate = { partition = 1 } }, readinessProbe = false, wait = false }
      set:pod(0):delete_pod()
      c:sleep(20)
      t.same(t.times(set, "Ready"), case[3])
    end, t.without_effect("set:rollout"))
  end

  rule("a new minReadySeconds holds for pods that are ready already", PAGE .. "#minimum-ready-seconds", function(c)
    local set = c:statefulset(t.timed{ minReadySeconds = 100 })
    c:at(20, function() set:patch{ minReadySeconds = 0 } end)
    set:rollout()
    t.same(t.times(set, "Terminating"), "0 20 25")
  end)

  rule("a claim that was retained stays when the policy changes", PAGE .. "#persistentvolumeclaim-retention", function(c)
    local path = c:flush()[1]
    c:settle()
    local set = c:statefulset(t.timed{ volumeClaimTemplates = {} })
    set:scale(2)
    set:patch{ persistentVolumeClaimRetentionPolicy = { whenScaled = "Delete" } }
    t.same(c:node("reader-3"):has(path), true)
  end)

  rule("OnDelete updates only the pods that are deleted", PAGE .. "#update-strategies", function(c)
    local set = c:statefulset(t.timed{ updateStrategy = { type = "OnDelete" } })
    set:rollout()
    c:sleep(60)
    t.same(set:status().updatedReplicas, 0)
    set:pod(1):delete_pod()
    set:wait()
    t.same(t.told(set, "Terminating"), "60 Terminating web-1")
    t.same(set:status().updatedReplicas, 1)
  end)

  rule("a broken pod stops the rollout, and the rollback too until it is deleted", PAGE .. "#forced-rollback", function(c)
    local set = c:statefulset(t.timed())
    set:rollout{ crash_after = 1, wait = false }
    c:sleep(100)
    set:undo{ wait = false }
    c:sleep(100)
    t.same(set:pod(2):pod().state, "CrashLoopBackOff")
    set:pod(2):delete_pod()
    set:wait()
    t.same(t.told(set, "Terminating Ready"), "0 Terminating web-2, 200 Terminating web-2, 205 Ready web-2")
  end)

  -- The Kubernetes docs cover only OrderedReady. This rule follows the controller's source.
  rule("with Parallel a rollback replaces the broken pod", PAGE .. "#forced-rollback", function(c)
    local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel" })
    set:rollout{ crash_after = 1, wait = false }
    c:sleep(100)
    set:undo()
    t.same(t.told(set, "Terminating Ready"), "0 Terminating web-2, 100 Terminating web-2, 105 Ready web-2")
  end)

  rule("new pods come in order, each after all before it are ready", PAGE .. "#deployment-and-scaling-guarantees", function(c)
    local set = c:statefulset(t.timed())
    c:at(9, function() set:pod(0):kill{ host = false } end) -- ready again at 12
    set:scale(6)
    t.same(t.told(set, "Created"), "0 Created web-3, 5 Created web-4, 12 Created web-5")
  end)

  rule("pods go in reverse order, each after its successor is gone", PAGE .. "#deployment-and-scaling-guarantees", function(c)
    local set = c:statefulset(t.timed{ terminationGracePeriodSeconds = 4 })
    for _, node in ipairs(set:pods()) do node:pause(9) end -- a paused pod uses its whole grace period
    set:scale(1)
    t.same(t.told(set, "Terminating Deleted"), "0 Terminating web-2, 4 Deleted web-2, 4 Terminating web-1, 8 Deleted web-1")
  end)

  rule("no pod goes while one before it is not ready", PAGE .. "#deployment-and-scaling-guarantees", function(c)
    local set = c:statefulset(t.timed())
    set:pod(0):kill{ host = false }
    set:scale(1)
    t.same(t.told(set, "Terminating"), "3 Terminating web-2, 3 Terminating web-1")
  end)

  rule("a scale-down halts when a pod that stays fails", PAGE .. "#deployment-and-scaling-guarantees", function(c)
    local set = c:statefulset(t.timed{ terminationGracePeriodSeconds = 4 })
    set:pod(2):pause(9)
    c:at(2, function() set:pod(0):delete_pod{ force = true } end)
    set:scale(1)
    t.same(t.told(set, "Ready Terminating"), "0 Terminating web-2, 2 Terminating web-0, 7 Ready web-0, 7 Terminating web-1")
  end)

  rule("a deleted pod is replaced only when it is gone",
    "https://kubernetes.io/docs/concepts/workloads/pods/disruptions/#pdb-example", function(c)
    local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel", terminationGracePeriodSeconds = 8 })
    set:pod(1):pause(9)
    set:pod(1):delete_pod()
    set:wait()
    t.same(t.told(set, "Deleted Created"), "8 Deleted web-1, 8 Created web-1")
  end)

  rule("Parallel scales all at once", PAGE .. "#parallel-pod-management", function(c)
    local set = c:statefulset(t.timed{ podManagementPolicy = "Parallel", terminationGracePeriodSeconds = 4 })
    set:scale(5)
    t.same(t.told(set, "Created"), "0 Created web-3, 0 Created web-4")
    for _, node in ipairs(set:pods()) do node:pause(5) end
    set:scale(2)
    t.same(t.times(set, "Terminating") .. ", " .. t.times(set, "Deleted"), "5 5 5, 9 9 9")
  end)

  for policy, is_kept in pairs{ Retain = true, Delete = false } do
    rule("a claim after a scale-down with " .. policy, PAGE .. "#persistentvolumeclaim-retention", function(c)
      local path = c:flush()[1]
      c:settle()
      local set = c:statefulset(t.timed{ volumeClaimTemplates = {}, persistentVolumeClaimRetentionPolicy = { whenScaled = policy } })
      local node = set:pod(2)
      set:pod(1):delete_pod() -- this is not a scale-down
      t.same(set:pod(1):has(path), true)
      set:scale(2)
      t.same(node:has(path), is_kept)
      set:scale(3)
      t.same(set:pod(2), node)
      c:settle()
    end)
  end

  rule("a rollout changes release and configuration, and an undo brings back each node's own", "docs/reference/scenario-api.md", function(c)
    local set = c:statefulset(t.timed{ updateStrategy = rolling{ partition = 1 } })
    set:rollout{ release = "arc" }
    t.same(set:pod(0).release .. " " .. set:pod(1).release .. " " .. set:pod(2).release, "current arc arc")
    set:undo()
    t.same(set:pod(0).release .. " " .. set:pod(1).release .. " " .. set:pod(2).release, "current current phase3")
  end, {
    cluster = { writers = 1, readers = 3, consensus = "ideal", releases = { ["reader-3"] = "phase3" } },
    expect = { accept = { "arc", "phase3" } },
  })
end
