local PAGE = "https://kubernetes.io/docs/concepts/workloads/controllers/deployment/"
local SCALING = "https://kubernetes.io/docs/concepts/workloads/controllers/replicaset/#scaling-a-replicaset"

return function(t, rule)
  local function rolling(update) return { rollingUpdate = update } end
  local function told(set, reasons) return (t.told(set, reasons):gsub("web%-reader%-", "")) end

  -- Tracks the maximum number of pods and the minimum number of available pods during a rollout.
  local function extremes(c, set)
    local most, fewest = 0, math.huge
    c:always("it is watched", function()
      local status = set:status()
      most, fewest = math.max(most, status.replicas), math.min(fewest, status.availableReplicas)
      return true
    end, { every = "500ms" })
    set:rollout()
    return most .. " " .. fewest
  end

  rule("of three replicas one is added before one goes", PAGE .. "#updating-a-deployment", function(c)
    local set = c:deployment(t.timed())
    t.same(extremes(c, set), "4 3")
    t.same(told(set, "Created Terminating"),
      "0 Created 4, 5 Terminating 3, 5 Created 5, 10 Terminating 2, 10 Created 6, 15 Terminating 1")
  end)

  rule("of four replicas at least three are available and at most five exist", PAGE .. "#updating-a-deployment", function(c)
    t.same(extremes(c, c:deployment(t.timed())), "5 3")
  end, { cluster = { writers = 1, readers = 4, consensus = "ideal" } })

  rule("maxSurge is rounded up and maxUnavailable down", PAGE .. "#rolling-update-deployment", function(c)
    local set = c:deployment(t.timed{ strategy = rolling{ maxSurge = "30%", maxUnavailable = "30%" } })
    t.same(extremes(c, set), "7 4")
    t.same(t.times(set, "Created"), "0 0 0 5 5")
  end, { cluster = { writers = 1, readers = 5, consensus = "ideal" } })

  rule("without surge a pod goes first", PAGE .. "#max-unavailable", function(c)
    local set = c:deployment(t.timed{ strategy = rolling{ maxSurge = 0, maxUnavailable = 1 } })
    t.same(extremes(c, set), "3 2")
    t.same(told(set, "Created Terminating"),
      "0 Terminating 3, 0 Created 4, 5 Terminating 2, 5 Created 5, 10 Terminating 1, 10 Created 6")
  end)

  rule("terminating pods do not count towards the surge", PAGE .. "#updating-a-deployment", function(c)
    local set = c:deployment(t.timed{ terminationGracePeriodSeconds = 60, preStop = 30 })
    set:rollout{ wait = false }
    c:sleep(16)
    t.same(set:status().replicas .. " " .. set:status().terminatingReplicas .. " " .. #c:nodes{ role = "reader", up = true }, "3 3 6")
  end)

  rule("minReadySeconds holds the next step back", PAGE .. "#min-ready-seconds", function(c)
    local set = c:deployment(t.timed{ minReadySeconds = 10 })
    set:rollout()
    t.same(t.times(set, "Terminating"), "15 30 45")
  end)

  rule("Recreate ends all pods before it makes any", PAGE .. "#recreate-deployment", function(c)
    local set = c:deployment(t.timed{ strategy = { type = "Recreate" }, terminationGracePeriodSeconds = 4 })
    set:pod(0):pause(9)
    set:rollout()
    t.same(t.times(set, "Terminating") .. ", " .. t.times(set, "Created"), "0 0 0, 4 4 4")
  end)

  rule("a deleted pod is replaced while it terminates, by a new node", PAGE .. "#recreate-deployment", function(c)
    local set = c:deployment(t.timed{ strategy = { type = "Recreate" }, terminationGracePeriodSeconds = 8 })
    set:pod(0):pause(9)
    set:pod(0):delete_pod()
    set:wait()
    t.same(told(set, "Created Ready Deleted"), "0 Created 4, 5 Ready 4, 8 Deleted 1")
    t.same(#c:readers(), 3)
  end)

  rule("a broken revision stalls, and an undo ends only its pods", PAGE .. "#rolling-back-a-deployment", function(c)
    local set = c:deployment(t.timed())
    set:rollout{ crash_after = 1, wait = false }
    c:sleep(50)
    set:pod(0):delete_pod() -- the replacement pod has the same revision
    c:sleep(50)
    t.same(set:status().availableReplicas .. " " .. set:status().updatedReplicas, "3 1")
    set:undo()
    t.same(told(set, "Created Terminating"), "0 Created 4, 50 Terminating 1, 50 Created 5, 100 Terminating 4")
  end)

  rule("scaling makes no revision, and an undo keeps the replicas", PAGE .. "#rolling-back-a-deployment", function(c)
    local set = c:deployment(t.timed())
    set:scale(4)
    t.refused("has had no rollout", set.undo, set)
    set:rollout()
    set:scale(2)
    set:undo()
    t.same(#set:pods(), 2)
  end)

  -- `before` and `after` are the sizes of the old and the broken ReplicaSet. The first row is the example in the
  -- Kubernetes docs. After each scaling, the rollout advances as far as maxSurge and maxUnavailable allow.
  for _, case in ipairs{
    { from = 10, surge = 3, unavailable = 2, to = 15, before = "8 5", after = "11 7" },
    { from = 10, surge = 3, unavailable = 2, to = 5, before = "8 5", after = "3 5" },
    { from = 4, surge = 2, unavailable = 0, to = 2, before = "4 2", after = "2 2" },
    { from = 2, surge = 2, unavailable = 0, to = 3, before = "2 2", after = "2 3" },
    { from = 4, surge = 1, unavailable = 1, to = 0, before = "3 2", after = "0 0" },
  } do
    rule(("a stalled rollout is scaled from %d to %d in proportion"):format(case.from, case.to), PAGE .. "#proportional-scaling", function(c)
      local set = c:deployment(t.timed{ strategy = rolling{ maxSurge = case.surge, maxUnavailable = case.unavailable } })
      local function sizes()
        local status = set:status()
        return (status.replicas - status.updatedReplicas) .. " " .. status.updatedReplicas
      end
      set:rollout{ crash_after = 1, wait = false }
      c:sleep(20)
      t.same(sizes(), case.before)
      set:scale(case.to, { wait = false })
      c:sleep(20)
      t.same(sizes(), case.after)
    end, { cluster = { writers = 1, readers = case.from, consensus = "ideal" } })
  end

  -- The Kubernetes docs do not cover this. The controller handles a change of replicas before one of the template.
  rule("a patch of replicas and template first scales the old revision", PAGE .. "#proportional-scaling", function(c)
    local set = c:deployment(t.timed{ strategy = rolling{ maxSurge = 1, maxUnavailable = 0 } })
    set:rollout{ replicas = 5, crash_after = 1, wait = false }
    c:sleep(20)
    t.same(set:status().availableReplicas .. " " .. set:status().updatedReplicas, "5 1")
  end)

  rule("maxSurge may exceed 100%", PAGE .. "#max-surge", function(c)
    t.same(extremes(c, c:deployment(t.timed{ strategy = rolling{ maxSurge = "200%" } })), "6 3")
  end)

  rule("any pod that becomes ready is progress", PAGE .. "#progressing-deployment", function(c)
    local set = c:deployment(t.timed{ progressDeadlineSeconds = 60 })
    set:rollout{ crash_after = 1, wait = false }
    c:at(40, function() set:pod(0):kill{ host = false } end)
    c:wait(function() return set:status().progressDeadlineExceeded end, "5m")
    t.same(c:now(), 103)
  end)

  rule("a scale-down takes the pod that became ready last", SCALING, function(c)
    local set = c:deployment(t.timed())
    set:pod(0):kill{ host = false }
    c:sleep(20)
    set:scale(2)
    t.same(told(set, "Terminating"), "20 Terminating 1")
  end)

  rule("a second rollout does not wait for the first", PAGE .. "#rollover-aka-multiple-updates-in-flight", function(c)
    local set = c:deployment(t.timed())
    set:rollout{ wait = false }
    c:sleep(1)
    set:rollout()
    t.same(told(set, "Created Terminating"), "0 Created 4, 1 Terminating 4, 1 Created 5, 6 Terminating 3, 6 Created 6, "
      .. "11 Terminating 2, 11 Created 7, 16 Terminating 1")
  end)

  rule("the progress deadline counts from the last progress", PAGE .. "#failed-deployment", function(c)
    local set = c:deployment(t.timed{ progressDeadlineSeconds = 6 })
    set:rollout() -- 15 s, with progress every 5 s
    c:sleep(10)
    t.same(set:status().progressDeadlineExceeded, false)
    set:rollout{ crash_after = 1, wait = false }
    c:wait(function() return set:status().progressDeadlineExceeded end)
    t.same(c:now(), 31)
  end)

  rule("the progress deadline is 600 s by default, and the rollout goes on after it", PAGE .. "#progress-deadline-seconds", function(c)
    local set = c:deployment(t.timed{ machines = { "a" } })
    c:machine("a"):cordon()
    set:rollout{ wait = false }
    c:wait(function() return set:status().progressDeadlineExceeded end, "11m")
    t.same(c:now(), 600)
    c:machine("a"):uncordon()
    c:sleep(16)
    t.same(set:status().updatedReplicas .. " " .. tostring(set:status().progressDeadlineExceeded), "3 false")
  end)

  rule("a wait fails at the progress deadline", PAGE .. "#failed-deployment", function(c)
    local set = c:deployment(t.timed{ progressDeadlineSeconds = 60 })
    c:at(61, function() error("it still waits") end)
    set:rollout{ crash_after = 1 }
  end, { expect = { violates = "liveness", may_have_no_effect = { "c:at" } } })

  rule("a scale-down takes pending pods first", SCALING, function(c)
    local set = c:deployment(t.timed{ machines = { "a", "b", "c" }, podAntiAffinity = true })
    set:pod(0):kill{ host = false }
    set:scale(4, { wait = false })
    set:scale(3)
    t.same(told(set, "FailedScheduling Terminating"), "0 FailedScheduling 4, 0 Terminating 4")
  end)

  rule("a scale-down takes pods from crowded machines", SCALING, function(c)
    local set = c:deployment(t.timed{ machines = { "a" } })
    set:patch{ machines = { "a", "b" } }
    set:scale(4)
    set:scale(2)
    t.same(set:pod(0):pod().machine .. set:pod(1):pod().machine, "ab")
  end)

  rule("only a rollout has a progress deadline, and only until its pods are available", PAGE .. "#failed-deployment", function(c)
    local set = c:deployment(t.timed{ progressDeadlineSeconds = 20, terminationGracePeriodSeconds = 60, preStop = 50 })
    set:rollout()
    set:patch{ start_delay = 30 }
    set:scale(4)
    set:rollout{ wait = false }
    c:sleep(21)
    set:patch{ podDisruptionBudget = false } -- this patch does not count as progress
    t.same(set:status().progressDeadlineExceeded, true)
  end)

  -- The ordering by readiness is not in the Kubernetes docs, but in the controller's source.
  rule("a scale-down takes pods that are not ready first, then the youngest", SCALING, function(c)
    local set = c:deployment(t.timed())
    set:scale(4)
    set:pod(1):kill{ host = false }
    set:scale(2)
    t.same(told(set, "Terminating"), "5 Terminating 2, 5 Terminating 4")
  end)

  local VOLUMES = "https://kubernetes.io/docs/concepts/storage/persistent-volumes/#access-modes"
  rule("with Recreate the new pod takes the claim over", VOLUMES, function(c)
    local path = c:flush()[1]
    c:settle()
    local set = c:deployment(t.timed{ replicas = 1, persistentVolumeClaim = {}, strategy = { type = "Recreate" } })
    set:rollout{ wait = false }
    t.same(set:pod(0).id .. " " .. tostring(set:pod(0):has(path)) .. " " .. tostring(set:pod(0):up()), "reader-4 true false")
    set:wait()
    c:settle()
  end)

  -- ReadWriteOnce would let a pod on the same Node share the claim. In the simulation that pod waits too.
  rule("a surge pod on another machine waits for the claim", VOLUMES, function(c)
    local set = c:deployment(t.timed{ replicas = 1, persistentVolumeClaim = {} })
    set:rollout{ wait = false }
    c:sleep(100)
    t.same(set:pod(1):pod().state .. " " .. set:pod(0):pod().state, "ContainerCreating Running")
  end)
end
