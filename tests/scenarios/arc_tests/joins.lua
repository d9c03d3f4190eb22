-- Restates Arc's tests of when a node asks to join. See _suite.lua.
local steps = require("_steps")
local suite = require("_suite")()

local WRITERS = { writers = 3, readers = 1 }

--- Restarts the reader. It learns the leader from Raft, but no seed accepts its connections.
---@param c Cluster
---@return Node reader
local function restart_without_seeds(c)
  local reader = c:node("reader-1")
  reader:kill{ host = false }
  c.net:refuse(c:writers())
  reader:start{}
  return reader
end

suite:source("arc-26.09", "discovery_rejoin_test.go", "f9a5687d")

suite:test("TestDiscoveryDoesNotStopMerelyBecauseALeaderIsKnown", { writers = 2, readers = 0 }, function(c)
  c:node("writer-1"):restart{ down = "10s" }
  c:sleep("30s")
  c:check(c:node("writer-2"):members()["writer-1"] == "healthy", "a leader that has left is listed again")
end)

suite:test("TestDiscoveryKeepsTryingUntilAJoinSucceeds", WRITERS, function(c)
  local reader = restart_without_seeds(c)
  for _ = 1, 3 do
    c:sleep("1s")
    c:check(c:wait_event("join-begin", { node = reader, timeout = "6s" }), "the node asks every 5 s")
  end
end)

suite:test("TestDiscoveryStopsAfterAJoinSucceeds", WRITERS, function(c)
  local reader = c:node("reader-1")
  steps.restart_and_walk(c, reader)
  c:sleep("10s")
  c.net:isolate(reader)
  c:check(not c:wait_event("join-begin", { node = reader, timeout = "30s" }), "a node that has joined does not ask")
end)

-- The node leaves 4 s after a round of joins. An unreachable peer delays its leave notices by 2 s, past the next round.
suite:test("TestDiscoveryStopsOnceLeaving", WRITERS, function(c)
  local reader = restart_without_seeds(c)
  steps.await(c, "join-begin", reader)
  c:sleep("4s")
  c:go(function() reader:stop{} end)
  c:sleep("9.9s")
  c.net:isolate(reader)
  c:sleep("200ms")
  assert(reader:up())
  c:check(not c:wait_event("join-begin", { node = reader, timeout = "10s" }), "a node that is leaving does not ask")
end)

return suite:scenario("joins")
