-- Rules that come from replisim rather than Kubernetes: errors, other calls on pods, and the end of a scenario.
local PAGE = "docs/reference/scenario-api.md"

return function(t, rule)
  rule("fields that Kubernetes refuses are refused, and nothing is made", PAGE, function(c)
    local function rolling(update) return { rollingUpdate = update } end
    for _, case in ipairs{
      { "statefulset", { name = false }, "c:statefulset.name: expected" },
      { "statefulset", { replica = 3 }, "c:statefulset.replica: unknown key (did you mean 'replicas'?)" },
      { "statefulset", { spec = {} }, "c:statefulset.spec: unknown key (not supported: " },
      { "statefulset", { partition = 1 }, "partition: write updateStrategy = { rollingUpdate = " },
      { "statefulset", { lifecycle = {} }, 'have preStop = "5s"' },
      { "statefulset", { livenessProbe = { tcpSocket = {} } }, 'a probe with path = "/healthz"' },
      { "statefulset", { strategy = {} }, "c:statefulset.strategy: only a Deployment has it" },
      { "deployment", { volumeClaimTemplates = {} }, "c:deployment.volumeClaimTemplates: only a StatefulSet has it" },
      { "statefulset", { podManagementPolicy = "Paralel" }, "'Paralel' is unknown (did you mean 'Parallel'?)" },
      { "statefulset", { updateStrategy = rolling{ maxUnavailable = 0 } }, "rollingUpdate.maxUnavailable: cannot be 0" },
      { "statefulset", { updateStrategy = rolling{ maxUnavailable = "101%" } }, "'101%' is not a whole percentage" },
      { "statefulset", { updateStrategy = { type = "OnDelete", rollingUpdate = {} } }, 'needs type = "RollingUpdate"' },
      { "deployment", { strategy = rolling{ maxUnavailable = 0, maxSurge = "0%" } }, "cannot be 0 when maxSurge is 0" },
      { "statefulset", { livenessProbe = { successThreshold = 2 } }, "only a readiness probe may have more than 1" },
      { "statefulset", { readinessProbe = { periodSeconds = 0 } }, "readinessProbe.periodSeconds: must be at least a second" },
      { "statefulset", { startupProbe = { path = "/up" } }, "the choices are /healthz, /readyz, /health, /ready," },
      { "statefulset", { podDisruptionBudget = { { minAvailable = 1 }, {} } }, "podDisruptionBudget[2]: needs exactly one" },
      { "statefulset", { podDisruptionBudget = { { minAvailable = 1 }, minAvailable = 1 } }, "expected a list" },
      { "statefulset", { podDisruptionBudget = { minAvailable = 1, maxUnavailable = 1 } }, "exactly one of minAvailable and maxUnavailable" },
      { "statefulset", { volumeClaimTemplates = { { storage = "1Gi" } } }, 'so write { storage = "10Gi" }' },
      { "statefulset", { volumeClaimTemplates = {}, emptyDir = {} }, "emptyDir: a node has one volume" },
      { "deployment", { persistentVolumeClaim = {} }, "only one node can have it, not 3" },
      { "statefulset", { nodes = { "reader-1", "reader-1" } }, "nodes: reader-1 is named twice" },
      { "statefulset", { nodes = "all", replicas = 2 }, "nodes: there are more nodes than replicas" },
      { "deployment", { nodes = "all" }, "nodes: the pods of a Deployment must have the same role" },
      { "deployment", { minReadySeconds = 600 }, "progressDeadlineSeconds: must be above minReadySeconds" },
      { "statefulset", { replicas = 2001 }, "2001 is above the limit of 2000" },
      { "statefulset", { machines = { "a", "b" }, podAntiAffinity = true }, "no room for the 3 adopted nodes" },
      { "statefulset", { machines = { "a", "a" } }, "'a' is named twice" },
      { "statefulset", { config = { no_such = 1 } }, "c:statefulset.config.no_such: unknown key" },
    } do
      t.refused(case[3], c[case[1]], c, t.timed(case[2]))
      t.same(c:node("reader-1"):pod(), nil)
    end
  end)

  rule("calls on what is not there say so", PAGE, function(c)
    local set, writer = c:statefulset(t.timed()), c:node("writer-1")
    t.refused("a controller 'web' already exists", c.deployment, c, { name = "web" })
    t.refused("reader-1 already has a controller", c.deployment, c, { name = "other", nodes = "reader-1" })
    t.refused("unknown controller 'webb' (did you mean 'web'?)", c.controller, c, "webb")
    t.refused("unknown machine 'machine-7' (did you mean ", c.machine, c, "machine-7")
    t.refused("writer-1 has no controller", c.machine, c, writer)
    t.refused("writer-1 has no controller", writer.delete_pod, writer)
    t.refused("web has had no rollout", set.undo, set)
    t.refused("cannot be changed once the controller exists", set.patch, set, { podManagementPolicy = "Parallel" })
    t.refused("call it with a colon, as in set:rollout(...)", set.rollout, {})
    local node = set:pod(2)
    set:scale(2)
    t.refused("web-2 has no pod at this moment", node.evict, node)
    t.same(c:statefulset{ name = "rest" }:status().replicas .. " " .. c:controller("rest"):pod(0).id, "1 writer-1")
    c:machine(writer):power_off()
    t.refused("its machine has no power", writer.evict, writer)
  end)

  rule("the name of a pod names its node", PAGE, function(c)
    local set = c:statefulset(t.timed())
    t.same(c:node("web-2"), set:pod(2))
    t.same(c:machine("web-1"), c:machine(set:pod(1)))
    t.refused("unknown node 'web-3'", c.node, c, "web-3")
    t.refused("net:firewall: idle: is missing", c.net.firewall, c.net, "web-0", "web-1")
  end)

  rule("a Deployment without a role takes the readers", PAGE, function(c)
    c:deployment{ name = "web" }:rollout()
    t.same(#c:writers() .. " " .. #c:readers(), "1 3")
  end)

  rule("the kubelet alone starts a node", PAGE, function(c)
    local set = c:statefulset(t.timed())
    local node = set:pod(0)
    node:kill()
    c:sleep(1)
    node:kill()
    node:start()
    c:sleep(4)
    node:kill() -- no process is running, so the restart back-off just continues
    c:sleep(15)
    node:restart{ grace = 0, down = 1 }
    t.same(t.times(set, "Started") .. (", %g"):format(c:now()), "0 11 40, 40")
  end)

  rule("a pod goes on with the node that replaces its own", PAGE, function(c)
    local set = c:statefulset(t.timed())
    local new = set:pod(0):replace{ identity = "new", grace = 0, start_delay = 1 }
    set:wait()
    t.same(set:pod(0), new)
    c:rotate{ nodes = set:pods(), grace = 0, start_delay = 1 }
    set:wait()
    t.same(t.times(set, "BackOff"), "")
  end)

  rule("a node that is being replaced and its successor get one pod", PAGE, function(c)
    local old = c:node("reader-1")
    local new = old:replace{ identity = "new" }
    t.refused("is listed together with its predecessor or successor", c.deployment, c, { name = "web", nodes = { old, new } })
    local set = c:deployment{ name = "web" }
    t.same(set:status().replicas, 3)
    t.refused("already has a controller", c.deployment, c, { name = "other", nodes = { new } })
    c:machine(old):power_off{ for_ = 5 }
    c:sleep(4)
    t.same(new:up(), false)
    c:wait(function() return new:up() end, "1m", "its kubelet starts it")
  end)

  rule("of two nodes that replace one, the first is left without a pod", PAGE, function(c)
    local set = c:statefulset(t.timed())
    local old = set:pod(0)
    local first, second = old:replace{ identity = "new" }, old:replace{ identity = "new" }
    c:sleep(20)
    t.same(set:pod(0), second)
    first:kill()
    first:start()
    c:sleep(1)
    t.same(first:up(), true)
  end)

  -- Otherwise no leader could be elected in the final checks, which rules.sh does not accept.
  rule("at the end of the story all pods that are wanted start", PAGE, function(c)
    local set = c:statefulset{ name = "web", volumeClaimTemplates = {}, readinessProbe = {}, preStop = 5 }
    c:flush()
    c:settle()
    c:machine(set:pod(0)):power_off()
    set:pod(1):kill{ host = false }
    set:pod(2):delete_pod()
    set:pod(3):delete_pod{ grace = 0 }
  end, { cluster = { writers = 1, readers = 3 } })
end
