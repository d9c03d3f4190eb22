-- How pods find a formed cluster again: cluster.seeds, cluster.advertise and cluster.bootstrap.
local PAGE = "docs/reference/scenario-api.md"
local WRITERS = { "writer-1", "writer-2", "writer-3" }

return function(t, rule)
  local function cluster(fields)
    fields.writers, fields.readers, fields.voters = 3, 1, fields.release == nil and 3 or nil
    return { cluster = fields }
  end

  local function broken(fields)
    return { cluster = cluster(fields).cluster, breaks_cluster = true }
  end

  -- Returns the time until reader-1 is ready on a new address and an empty volume, or nil.
  local function rejoin(c)
    local began, node = c:now(), c:node("reader-1")
    node:replace{ identity = "stable", volume = "lost", grace = 0, start_delay = 1 }
    for _ = 1, 60 do
      c:sleep(1)
      if node:ready() then return c:now() - began end
    end
  end

  rule("a node joins through the listed seeds only", PAGE, function(c)
    c:node("writer-2"):kill()
    t.same(rejoin(c), nil)
    c:node("writer-2"):start()
    c:wait(function() return c:node("reader-1"):ready() end, "1m")
  end, cluster{ seeds = { "writer-2" } })

  rule("a later seed stands in for one that is down", PAGE, function(c)
    c:node("writer-2"):kill()
    c:check(rejoin(c) ~= nil, "reader-1 has joined")
  end, cluster{ seeds = { "writer-2", "writer-3" } })

  rule("without seeds a new node never joins", PAGE, function(c)
    t.same(rejoin(c), nil)
  end, broken{ seeds = {} })

  rule("the name of a seed follows its pod, dns_delay late", PAGE, function(c)
    local set = c:statefulset(t.timed{ role = "writer", volumeClaimTemplates = {}, dns_delay = 20 })
    set:pod(1):delete_pod() -- ready after 5 s, in DNS after 25 s
    c:sleep(1)
    local took = rejoin(c)
    assert(took > 24 and took < 35, "reader-1 joined after " .. took .. " s")
  end, cluster{ seeds = { "writer-2" }, advertise = "name" })

  -- The pod's only seed address is its own, and its peers know only what it advertised.
  for advertise, is_found in pairs{ address = false, name = true } do
    rule("a new pod without seeds and an advertised " .. advertise, PAGE, function(c)
      local set = c:statefulset(t.timed{ role = "writer", volumeClaimTemplates = {} })
      set:pod(1):delete_pod()
      c:sleep(30)
      local path = set:pod(1):flush{}[1]
      c:sleep(30)
      t.same(set:pod(0):has(path), is_found)
    end, (is_found and cluster or broken){ seeds = { "writer-2" }, advertise = advertise, release = "arc-26.09" })
  end

  rule("without seeds, current asks the members that its log names", PAGE, function(c)
    local set = c:statefulset(t.timed{ role = "writer", volumeClaimTemplates = {} })
    set:pod(1):delete_pod()
    c:sleep(30)
    local path = set:pod(1):flush{}[1]
    c:sleep(30)
    t.same(set:pod(0):has(path), true)
  end, cluster{ seeds = { "writer-2" } })

  rule("the name of a seed passes to a second pod with its id", PAGE, function(c)
    local set = c:statefulset(t.timed{ role = "writer" })
    c:machine(set:pod(1)):disconnect{ peers = false }
    set:pod(1):delete_pod{ force = true }
    c:sleep(20)
    c.net:partition({ "reader-1" }, { "writer-3" })
    assert(rejoin(c) ~= nil, "reader-1 has not joined")
  end, broken{ seeds = { "writer-2", "writer-3" } })

  local function replace_founder(c, fields)
    c:flush{ files = 3 }
    c:settle()
    fields.role, fields.terminationGracePeriodSeconds = "writer", 30
    local set = c:statefulset(t.timed(fields))
    set:pod(0):delete_pod()
    c:sleep(60)
    local path = c:node("writer-2"):flush{}[1]
    c:sleep(20)
    return set:pod(0):has(path)
  end

  rule("raft_bootstrap has no effect on a volume that has a log", PAGE, function(c)
    t.same(replace_founder(c, { volumeClaimTemplates = {} }), true)
  end, cluster{ seeds = WRITERS, bootstrap = { "writer-1" } })

  rule("on an empty volume current joins the cluster of its seed addresses", PAGE, function(c)
    t.same(replace_founder(c, {}), true)
  end, cluster{ seeds = WRITERS, bootstrap = { "writer-1" } })

  for _, release in ipairs{ "arc", "arc-26.09" } do
    rule("on an empty volume " .. release .. " follows the leader of the others", PAGE, function(c)
      t.same(replace_founder(c, {}), true)
    end, broken{ seeds = WRITERS, bootstrap = { "writer-1" }, advertise = "name", release = release })

    rule(release .. " founds a new cluster when the others have no majority", PAGE, function(c)
      local set = c:statefulset(t.timed{ role = "writer", podManagementPolicy = "Parallel" })
      c:node("reader-1"):kill{} -- otherwise the empty writers could elect it, as it still has the log
      for _, node in ipairs(set:pods()) do node:delete_pod() end
      c:sleep(30)
      t.same(c:leader(), set:pod(0))
    end, broken{ seeds = WRITERS, bootstrap = { "writer-1" }, advertise = "name", release = release })
  end

  rule("wrong values are refused", PAGE, function(c)
    t.refused("cluster.seeds: there is no node 'writer-4'", c.cluster, c, { name = "b", seeds = { "writer-4" } })
    t.refused("cluster.seeds: expected a list", c.cluster, c, { name = "b", seeds = "writer-1" })
    t.refused("the choices are address and name", c.cluster, c, { name = "b", advertise = "dns" })
    t.refused("cluster.bootstrap: expected a list", c.cluster, c, { name = "b", bootstrap = { ["writer-1"] = true } })
  end)
end
