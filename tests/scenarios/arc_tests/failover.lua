-- Restates Arc's tests of the fence with which a writer that may have lost the primary role refuses writes. See
-- _suite.lua.
local steps = require("_steps")
local suite = require("_suite")()

---@param config? Config
---@return table cluster
local function three_writers(config)
  config = config or {}
  config.failover_enabled = config.failover_enabled ~= false
  return { writers = 3, readers = 0, config = config }
end

--- Moves the leadership away from the primary writer, and starts clients that write only to that writer, on request.
---@param c Cluster
---@return Node primary
---@return fun(): boolean accepts sends one write, and returns whether it is acknowledged within 100 ms
local function follow_as_primary(c)
  c:wait(function() return c:primary() end, "1m", "there is a primary")
  local primary = c:node("writer-1")
  assert(c:primary() == primary)
  c:transfer_leader("writer-2")
  c:statefulset{ name = "arc", role = "writer" }
  local clients = c:clients{ every = "1h", writes = "pod/arc-0" }
  c:sleep("5s")
  return primary, function()
    local before = clients:status().acknowledged
    clients:write()
    c:sleep("100ms")
    return clients:status().acknowledged > before
  end
end

--- Isolates the primary writer until it is fenced, and returns when it has found the leader again.
---@param c Cluster
---@param primary Node
local function fence_and_reconnect(c, primary)
  c.net:isolate(primary)
  c:wait(function() return not primary:ready("/ready/write") end, "9s", "the primary is fenced")
  c.net:heal()
  steps.await(c, "leader-changed", primary)
end

--- Isolates the primary writer, and checks that it begins to refuse writes within half a second of the given time.
---@param c Cluster
---@param primary Node
---@param accepts fun(): boolean
---@param seconds number
local function check_fence_after(c, primary, accepts, seconds)
  c.net:isolate(primary)
  c:sleep(seconds - 0.5)
  c:check(accepts(), ("writes are accepted for %g s"):format(seconds))
  c:sleep(0.9)
  c:check(not accepts(), ("writes are refused after %g s"):format(seconds))
end

suite:source("arc-27.01", "ingest_fence_test.go", "46391a38")

suite:test("TestIngestFenceRefusesAnIsolatedPrimary", three_writers(), function(c)
  local primary, accepts = follow_as_primary(c)
  check_fence_after(c, primary, accepts, 7.5)
end)

-- A standby that refuses a write forwards it, so the files show who took it.
suite:test("TestIngestFenceRefusesWhenAnotherWriterIsPrimary", three_writers(), function(c)
  c:wait(function() return c:primary() end, "1m", "there is a primary")
  c:statefulset{ name = "arc", role = "writer" }
  c:clients{ rate = "1/s", writes = "pod/arc-2" }
  c:sleep("20s")
  assert(#c:manifest() > 0)
  for _, entry in ipairs(c:manifest()) do
    c:check(entry.origin_node_id == c:primary().id, "only the primary stores writes")
  end
end)

suite:test("TestIngestFenceStaysOpenWhenNothingCouldReplaceThisNode", { writers = 2, readers = 1 }, function(c)
  local primary, accepts = follow_as_primary(c)
  c.net:isolate(primary)
  c:sleep("1m")
  c:check(accepts(), "one of two voters keeps accepting writes")
end)

-- The snapshot lets the new process know its role and the voters without a leader.
suite:test("TestIngestFenceRefusesBeforeFirstContact", three_writers{ ["auth.enabled"] = false }, function(c)
  local primary, accepts = follow_as_primary(c)
  c:snapshot(primary)
  c:sleep("1s")
  primary:kill{ host = false }
  c.net:isolate(primary)
  c:wait(function() return primary:up() and primary:pod().ready end, "1m", "the pod has restarted")
  c:sleep("6s")
  c:check(not accepts(), "a process that has never reached a leader refuses writes")
end)

suite:test("TestIngestFenceHoldsUntilContactIsSteady", three_writers(), function(c)
  local primary, accepts = follow_as_primary(c)
  fence_and_reconnect(c, primary)
  c:sleep("1s")
  c:check(not accepts(), "one second of contact is not enough")
  c:sleep("1.5s")
  c:check(accepts(), "writes are accepted after 2.5 s of contact")
end)

suite:test("TestIngestFenceAfterStaysBelowFailoverDetection", three_writers{ ingest_fence_after_ms = 60000 }, function(c)
  local primary, accepts = follow_as_primary(c)
  check_fence_after(c, primary, accepts, 15)
end)

suite:test("TestMayAcceptIngestFalseWhileFenced", three_writers(), function(c)
  local primary = follow_as_primary(c)
  c:check(primary:ready("/ready/write"), "the primary is ready for writes")
  c.net:isolate(primary)
  c:sleep("10s")
  c:check(not primary:ready("/ready/write"), "the fenced primary is not")
end)

suite:test("TestIngestFenceWaitsForTheCatchUpBarrier", three_writers(), function(c)
  local primary, accepts = follow_as_primary(c)
  local filter = steps.drop(c, "ForwardApply", primary, c:leader())
  fence_and_reconnect(c, primary)
  c:sleep("5s")
  c:check(not accepts(), "contact without a barrier is not enough")
  filter:stop()
  c:sleep("10s")
  c:check(accepts(), "writes are accepted after the barrier")
end)

suite:test("TestIngestFenceDesignationRuleNeedsNoLicence", three_writers{ failover_enabled = false }, function(c)
  local primary, accepts = follow_as_primary(c)
  c.net:isolate(primary)
  c:sleep("1m")
  c:check(accepts(), "without failover an isolated primary keeps accepting writes")
  c.net:heal()
  c:leader():propose{ type = "PromoteWriter", node_id = "writer-2", old_primary_id = primary.id }
  c:sleep("30s")
  local stored = #c:manifest()
  assert(accepts())
  c:sleep("10s")
  local forwarded = 0
  for _, entry in ipairs(c:manifest()) do
    if entry.origin_node_id == "writer-2" then forwarded = forwarded + 1 end
  end
  c:check(#c:manifest() == stored + 1 and forwarded == 1, "the demoted writer stores no more writes")
end)

return suite:scenario("failover")
