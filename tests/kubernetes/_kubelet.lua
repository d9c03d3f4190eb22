local LIFE = "https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/"
local PROBES = "https://kubernetes.io/docs/concepts/workloads/pods/probes/"
local PROBING = "https://kubernetes.io/docs/tasks/configure-pod-container/configure-liveness-readiness-startup-probes/"
local EVICTION = "https://kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction/"
local VOLUMES = "https://kubernetes.io/docs/concepts/storage/volumes/"
local DNS = "https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/"
local PAIR = { cluster = { writers = 1, readers = 1, consensus = "ideal" } }

return function(t, rule)
  local function one(c, fields)
    local set = c:statefulset(t.timed(fields))
    return set, set:pod(0)
  end

  -- Creates a new pod whose node cannot become ready for `seconds`.
  local function cut_off(c, fields, seconds)
    local set, node = one(c, fields)
    c.net:isolate(node, { for_ = seconds })
    node:delete_pod()
    return set, node
  end

  rule("the first restart is immediate, and then the back-off doubles from 10 s to 5 min", LIFE .. "#container-restarts", function(c)
    local set, node = one(c)
    set:rollout{ crash_after = 0, wait = false }
    c:sleep(1000)
    t.same(t.times(set, "Started"), "2 2 12 32 72 152 312 612 912")
    t.same(node:pod().restarts .. " " .. node:pod().state, "8 CrashLoopBackOff")
  end, PAIR)

  rule("ten minutes without a crash reset the back-off", LIFE .. "#restart-policy", function(c)
    local set, node = one(c)
    for _, at in ipairs{ 0, 599, 1210, 1215 } do -- after 599 s of running, then after 601 s
      c:at(at, function() node:kill{ host = false } end)
    end
    c:sleep(1250)
    t.same(t.times(set, "Started"), "0 609 1210 1225")
  end, PAIR)

  -- The Kubernetes docs do not cover this. The kubelet keeps the restart back-off in memory.
  rule("a power failure resets the back-off", LIFE .. "#restart-policy", function(c)
    local set, node = one(c)
    node:kill{ host = false }
    c:at(1, function() c:machine(node):power_off{ for_ = 5 } end)
    c:at(20, function() node:kill{ host = false } end)
    c:sleep(40)
    t.same(t.times(set, "Started"), "0 8 20")
  end, PAIR)

  rule("a node that refuses its configuration is in a crash loop", LIFE .. "#container-restarts", function(c)
    local set = one(c)
    set:rollout{ config = { shared_secret = "" }, wait = false }
    c:sleep(40)
    t.same(t.times(set, "Exited"), "0 2 2 12 32")
  end, PAIR)

  -- The cited docs cover only the emptyDir. The IP address belongs to the pod, not to its container.
  rule("an emptyDir and the address outlive a container, but not the pod", VOLUMES .. "#emptydir", function(c)
    local path = c:flush()[1]
    c:settle()
    local set, node = one(c)
    local address = node.addr
    node:kill{ host = false }
    t.same(node:has(path), true)
    c:sleep(20)
    t.same(node.addr, address)
    node:delete_pod()
    t.same(node:has(path), false)
    set:wait()
  end, PAIR)

  -- The page names no interval. The kubelet checks for evictions every 10 s, but in its source the sizes of volumes are
  -- refreshed only about once a minute, so a real eviction may come that much later.
  rule("a pod is evicted when its emptyDir exceeds the limit",
    "https://kubernetes.io/docs/concepts/storage/ephemeral-storage/#resource-emphemeralstorage-consumption", function(c)
    local set, node = one(c, { emptyDir = { sizeLimit = "1Mi" } })
    c:flush{ bytes = "900KiB" }
    c:sleep(15)
    c:flush{ bytes = "200KiB" }
    c:sleep(20)
    t.same(set:pod(0), node) -- still the same node: its process ended before the pod name was free
    t.same(t.times(set, "Evicted"), "20 32") -- the volume's size is checked every 10 s
  end, PAIR)

  for name, fault in pairs{
    ["survives a crash"] = function(_, node) node:kill{ host = false } end,
    ["is lost in a power cut"] = function(c, node) c:machine(node):power_off{ for_ = 5 } end,
    ["is lost with the host"] = function(_, node) node:kill() end,
    ["is lost in a power cut between containers"] = function(c, node)
      node:kill{ host = false }
      c:machine(node):power_off{ for_ = 5 }
    end,
  } do
    rule("an emptyDir in memory " .. name, VOLUMES .. "#emptydir", function(c)
      local _, node = one(c, { emptyDir = { medium = "Memory" } })
      local path = c:flush{}[1]
      c:sleep(15)
      c.net:isolate(node, { for_ = 20 })
      fault(c, node)
      c:sleep(15)
      t.same(node:has(path), name == "survives a crash")
    end, PAIR)
  end

  for name, in_container in pairs { ["an emptyDir survive"] = false, ["no volume end with"] = true } do
    for _, exit in ipairs { "kill", "stop" } do
      rule(("files on %s a container's %s"):format(name, exit), VOLUMES, function(c)
        local _, node = one(c, { emptyDir = { in_container = in_container } })
        local path = c:flush {}[1]
        c:sleep(15)
        c.net:isolate(node, { for_ = 100 })
        node[exit](node, exit == "kill" and { host = false } or { grace = 5 })
        c:sleep(15)
        t.same(node:pod().restarts, 1)
        t.same(node:has(path), not in_container)
      end, PAIR)
    end
  end

  rule("SIGKILL comes when the grace is over, 30 s by default", LIFE .. "#pod-termination", function(c)
    local set = c:statefulset{ name = "web", role = "reader" }
    set:pod(0):pause(100)
    set:pod(0):delete_pod()
    c:sleep(31)
    t.same(t.told(set, "Killing Exited"), "0 Killing web-0, 30 Exited web-0")
  end, PAIR)

  for grace, exit_s in pairs{ [10] = 10, [100] = 25 } do
    rule(("a node does not know its grace of %d s"):format(grace), "docs/reference/kubernetes.md", function(c)
      local set, node = one(c, { role = "writer", terminationGracePeriodSeconds = grace, volumeClaimTemplates = {} })
      c:node("reader-1"):pause(200)
      node:flush{}
      local began = c:now()
      node:delete_pod()
      c:wait(function() return not node:up() end)
      local took_s = c:now() - began
      c:check(took_s >= exit_s and took_s < exit_s + 9, ("%s stopped after %g s"):format(set.name, took_s))
    end, PAIR)
  end

  rule("a deletion may name a grace of its own", LIFE .. "#pod-termination-forced", function(c)
    local set, node = one(c, { terminationGracePeriodSeconds = 5 })
    node:pause(100)
    node:delete_pod{ grace = 12 }
    set:wait()
    t.same(t.times(set, "Exited"), "12")
  end, PAIR)

  rule("without grace the preStop hook does not run", LIFE .. "#pod-termination-flow", function(c)
    local _, node = one(c, { preStop = 8 })
    node:delete_pod()
    c:sleep(1)
    t.same(node:ready(), false)
  end, PAIR)

  rule("SIGTERM follows the preStop hook, which counts against the grace", LIFE .. "#pod-termination-flow", function(c)
    local set, node = one(c, { terminationGracePeriodSeconds = 20, preStop = 8 })
    node:delete_pod()
    c:wait(function() return not node:ready() end)
    t.same(c:now(), 8)
    set:wait()
    local began = c:now()
    node:pause(100)
    node:delete_pod()
    c:wait(function() return not node:up() end)
    t.same(("%g"):format(c:now() - began), "20")
  end, PAIR)

  rule("a second deletion with less grace ends the hook", LIFE .. "#pod-termination", function(c)
    local set, node = one(c, { terminationGracePeriodSeconds = 60, preStop = 50 })
    node:delete_pod()
    c:at(10, function() node:delete_pod{ grace = 5 } end)
    c:wait(function() return not node:ready() end)
    t.same(("%g %s"):format(c:now(), node:up()), "15 true")
    set:wait()
  end, PAIR)

  rule("a hook that outlasts the grace gets two seconds more", LIFE .. "#pod-termination-flow", function(c)
    local set, node = one(c, { terminationGracePeriodSeconds = 5, preStop = 60 })
    node:pause(100)
    node:delete_pod()
    set:wait()
    t.same(t.times(set, "Exited"), "7")
  end, PAIR)

  -- The probes' timers start with the pod, 2 s before its container, so an adopted pod is probed at 8, 18, 28 s. The
  -- readiness probe's timer restarts when the kubelet sees a new container, 1 s after its start.
  rule("without a readiness probe a pod is ready when it has started", PROBES .. "#probe-results", function(c)
    local set, node = cut_off(c, { readinessProbe = false }, 30)
    set:wait()
    t.same(t.times(set, "Ready") .. " " .. tostring(node:ready()), "2 false")
    c:sleep(5)
    t.same(set:status().readyReplicas .. " " .. tostring(node:ready()), "1 false")
  end, PAIR)

  rule("a readiness probe follows the node's rule, and restarts nothing", PROBES .. "#readiness-probe", function(c)
    local set, node = cut_off(c, { readinessProbe = { initialDelaySeconds = 15, periodSeconds = 4 } }, 30)
    c:wait(function() return node:ready() end)
    local probe = 19 + 4 * math.ceil((c:now() - 19) / 4)
    set:wait()
    t.same(t.times(set, "Unhealthy"):sub(1, 8), "19 23 27")
    t.same(c:now(), probe)
    t.same(node:pod().restarts, 0)
  end, PAIR)

  rule("/ready and /health ignore catch-up", "docs/reference/kubernetes.md", function(c)
    local set, node = cut_off(c, {
      readinessProbe = { path = "/ready" }, livenessProbe = { path = "/health", failureThreshold = 1 },
    }, 60)
    c:sleep(50)
    t.same(t.told(set, "Ready Unhealthy") .. ", " .. tostring(node:ready()), "3 Ready web-0, false")
  end, PAIR)

  rule("a probe without a path follows the release of the pod", "docs/reference/scenario-api.md", function(c)
    local set, node = one(c, { readinessProbe = { periodSeconds = 1 }, volumeClaimTemplates = {} })
    c.net:isolate(node)
    set:rollout{ release = "arc-26.09", wait = false }
    c:sleep(10)
    t.same(tostring(node:pod().ready) .. " " .. tostring(node:ready()), "true false")
    set:rollout{ release = "current", wait = false }
    c:sleep(10)
    t.same(node.release .. " " .. tostring(node:pod().ready), "current false")
  end, { cluster = { writers = 1, readers = 1 }, expect = { accept = { "arc-26.09" } } })

  -- The node holds the only copy of a file, and waits for a peer to take it.
  for path, failures in pairs{ ["/ready"] = "2 4 6", ["/health"] = "" } do
    rule(path .. " after SIGTERM", "docs/reference/kubernetes.md", function(c)
      local set, node = one(c, {
        role = "writer", terminationGracePeriodSeconds = 30, readinessProbe = { path = path, periodSeconds = 2 },
      })
      c:node("reader-1"):pause(20)
      node:flush{}
      c:sleep(1)
      node:delete_pod()
      c:sleep(6)
      t.same(node:up(), true)
      t.same(t.times(set, "Unhealthy"), failures)
    end, PAIR)
  end

  rule("readiness changes after failureThreshold and successThreshold in a row", PROBES .. "#configure-probes", function(c)
    local set, node = one(c, { readinessProbe = { periodSeconds = 10, timeoutSeconds = 2, successThreshold = 2 } })
    node:pause(25) -- two failures, then a success
    c:sleep(35)
    node:pause(30) -- three failures
    c:sleep(50)
    t.same(t.times(set, "Unhealthy"), "10 20 40 50 60 62") -- the change triggers a probe at 60 s
    t.same(t.told(set, "NotReady Ready"), "60 NotReady web-0, 80 Ready web-0")
  end, PAIR)

  rule("an answer within timeoutSeconds counts", PROBES .. "#configure-probes", function(c)
    local set, node = one(c, { livenessProbe = { timeoutSeconds = 5, failureThreshold = 1 }, readinessProbe = false })
    node:pause(12)
    c:sleep(30)
    t.same(#set:events(), 0)
  end, PAIR)

  rule("a liveness probe restarts a frozen container, with its grace", PROBES .. "#configure-probes", function(c)
    local set, node = one(c, { livenessProbe = { path = "/healthz" }, terminationGracePeriodSeconds = 7, readinessProbe = false })
    node:pause(1000)
    c:sleep(60)
    t.same(t.told(set, "Unhealthy Killing Exited Started"),
      "9 Unhealthy web-0, 19 Unhealthy web-0, 29 Unhealthy web-0, 29 Killing web-0, 36 Exited web-0, 36 Started web-0")
  end, PAIR)

  rule("a liveness probe on /readyz restarts a node that is not ready", PROBES .. "#configure-probes", function(c)
    local set = cut_off(c, { livenessProbe = { initialDelaySeconds = 5, periodSeconds = 5 } }, 100)
    c:sleep(50)
    t.same(t.told(set, "Started Killing"), "0 Killing web-0, 2 Started web-0, 20 Killing web-0, 20 Started web-0, "
      .. "35 Killing web-0, 45 Started web-0")
  end, PAIR)

  rule("a liveness probe does not wait for readiness", PROBES .. "#liveness-probe", function(c)
    local set = cut_off(c, {
      readinessProbe = { initialDelaySeconds = 60 }, livenessProbe = { initialDelaySeconds = 5, failureThreshold = 1 },
    }, 15)
    c:sleep(11)
    t.same(t.told(set, "Started Ready Killing"), "0 Killing web-0, 2 Started web-0, 10 Killing web-0, 10 Started web-0")
  end, PAIR)

  rule("a start-up probe that has succeeded is not repeated", PROBES .. "#startup-probe", function(c)
    local set, node = one(c, { startupProbe = { path = "/healthz", failureThreshold = 1 }, readinessProbe = false })
    node:delete_pod()
    set:wait()
    node:pause(60)
    c:sleep(61)
    t.same(t.times(set, "Unhealthy") .. node:pod().restarts, "0")
  end, PAIR)

  rule("a container has at most failureThreshold times periodSeconds to start", PROBING .. "#define-startup-probes", function(c)
    local set = cut_off(c, { startupProbe = { failureThreshold = 30, periodSeconds = 10 }, livenessProbe = { failureThreshold = 1 } }, 400)
    c:sleep(305)
    t.same(t.told(set, "Started Ready Killing"), "0 Killing web-0, 2 Started web-0, 300 Killing web-0, 300 Started web-0")
  end, PAIR)

  -- The next three rules follow the kubelet's source, pkg/kubelet/prober, which is more precise than the cited page.
  for delay, ready_s in pairs{ [0] = "30", [25] = "30", [35] = "70" } do
    rule(("a startup probe triggers readiness, whose delay of %d s counts from the start"):format(delay),
      PROBES .. "#configure-probes", function(c)
      local set, node = one(c, {
        startupProbe = { path = "/healthz", initialDelaySeconds = 20 },
        readinessProbe = { path = "/healthz", initialDelaySeconds = delay, periodSeconds = 40 },
      })
      node:delete_pod()
      set:wait()
      t.same(t.times(set, "Ready"), ready_s)
    end, PAIR)
  end

  rule("a liveness probe keeps its phase when the container restarts", PROBES .. "#configure-probes", function(c)
    local set, node = one(c, { livenessProbe = { path = "/healthz" }, readinessProbe = false })
    c:at(13, function() node:kill{ host = false } end)
    c:at(14, function() node:pause(10) end)
    c:sleep(30)
    t.same(t.told(set, "Started Unhealthy"), "13 Started web-0, 19 Unhealthy web-0")
  end, PAIR)

  rule("an unready pod is probed at least every 90 s", PROBES .. "#configure-probes", function(c)
    local set = cut_off(c, { readinessProbe = { periodSeconds = 600 } }, 20)
    set:wait()
    t.same(t.times(set, "Unhealthy"), "3")
    c:check(c:now() >= 63 and c:now() <= 93, "ready after " .. c:now() .. " s")
  end, PAIR)

  -- The cited docs page covers disruption budget and grace period at its top, and the 5 min in the linked section.
  rule("an eviction ignores budget and grace, and the machine takes no pods for 5 min",
    EVICTION .. "#node-condition-oscillation", function(c)
    local set, node = one(c, { machines = { "a" }, podDisruptionBudget = { maxUnavailable = 0 }, terminationGracePeriodSeconds = 30 })
    node:evict{ reason = "MemoryPressure" }
    t.same(node:pod().state, "Pending")
    set:wait()
    t.same(t.told(set, "Evicted Exited FailedScheduling Scheduled"),
      "0 Evicted web-0, 0 Exited web-0, 0 FailedScheduling web-0, 300 Scheduled web-0")
  end, PAIR)

  rule("a later eviction does not shorten the pressure", EVICTION .. "#node-condition-oscillation", function(c)
    local set = c:statefulset(t.timed{ machines = { "a" } })
    set:pod(0):evict{ for_ = 100 }
    set:pod(1):evict{ for_ = 1 }
    set:wait()
    t.same(t.times(set, "Scheduled"), "100 105")
  end)

  rule("a soft eviction grants the lesser of the two graces", EVICTION .. "#soft-eviction-thresholds", function(c)
    local set, node = one(c, { terminationGracePeriodSeconds = 30 })
    node:pause(100)
    node:evict{ grace = 12 }
    set:wait()
    t.same(t.times(set, "Exited"), "12")
  end, PAIR)

  -- All pods get new addresses at once, so they have only DNS to find each other.
  local function restart_all(c, fields)
    fields.name, fields.podManagementPolicy, fields.volumeClaimTemplates = "web", "Parallel", {}
    fields.start_delay, fields.readinessProbe = 2, {}
    local set = c:statefulset(fields)
    for _, node in ipairs(set:pods()) do node:delete_pod{ grace = 0 } end
  end
  local RAFT = { cluster = { writers = 1, readers = 2 } }

  rule("DNS has no pods that are not ready", DNS .. "#pod-hostname-and-subdomain-field", function(c)
    restart_all(c, { dns_delay = 0 })
    c:sleep(90)
    t.same(c:leader(), nil)
  end, RAFT)

  -- The cited docs name no delay, but the StatefulSet docs do ("#stable-network-id"): DNS may cache for 30 s.
  for _, delay in ipairs{ 0, 40 } do
    rule("with publishNotReadyAddresses it has them, " .. delay .. " s late", DNS .. "#pod-hostname-and-subdomain-field", function(c)
      restart_all(c, { publishNotReadyAddresses = true, dns_delay = delay })
      c:wait(function() return c:leader() ~= nil end)
      c:check(c:now() > 2 + delay and c:now() < 30 + delay, "a leader after " .. c:now() .. " s")
    end, RAFT)
  end
end
