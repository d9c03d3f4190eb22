-- Restates Arc's tests of staged compaction. See _suite.lua.
local steps = require("_steps")
local suite = require("_suite")()

local PAIR = { writers = 1, readers = 1 }

suite:source("arc-27.01", "compaction_commit_test.go", "3a857f5f")

suite:test("TestCompactionCommitEnableWaitsForEveryNode", {
  writers = 2, readers = 1, releases = { ["reader-1"] = "arc-26.09" },
}, function(c)
  local leader = c:leader()
  c:check(not c:wait_event("staging-enabled", { timeout = "40s" }), "an older member keeps staged compaction off")
  c:go(function() c:node("reader-1"):restart{ release = leader.release } end)
  c:check(c:wait_event("staging-enabled", { timeout = "40s" }), "its upgrade turns staged compaction on")
end)

suite:test("TestCompactionCommitJoinThroughTheHandler", PAIR, function(c)
  c:sleep("15s")
  local older = c:add{ release = "arc-26.09" }
  c:sleep("15s")
  local newer = c:add{}
  c:sleep("15s")
  local members = c:leader():members()
  c:check(members[older.id] == nil, "an older node is refused")
  c:check(members[newer.id] == "healthy", "a node of the same release joins afterwards")
end)

suite:source("arc-27.01", "compaction_staged_test.go", "a202fb02")

suite:test("TestStagedCommitterRoundTrip", PAIR, function(c)
  c:sleep("15s")
  local writer, inputs = c:node("writer-1"), steps.replicate(c, { files = 2 })
  writer:hostile{ kind = "reset" }
  c:go(function() c:compact{} end)
  c:sleep("30s")
  c:check(steps.entry(c, inputs[1]) and #c:manifest() == 2, "nothing is committed before a peer has the output")
  c:always("one command replaces the inputs", function() return #c:manifest() == (steps.entry(c, inputs[1]) and 2 or 1) end)
  writer:hostile()
  c:wait(function() return not steps.entry(c, inputs[1]) end, "2m", "the merge is committed")
end)

suite:test("TestStagedMinHoldersFollowsTheCapability", {
  writers = 1, readers = 1, configs = { ["reader-1"] = { replication_enabled = false } },
}, function(c)
  c:sleep("15s")
  c:flush{ files = 2 }
  c:sleep("1s")
  c:check(c:compact{ timeout = "1m" }, "a merge needs no second copy if no other member replicates")
end)

suite:test("TestAdoptStaged", PAIR, function(c)
  c:sleep("15s")
  local reader = c:node("reader-1")
  local inputs = steps.replicate(c, { files = 2 })
  c:go(function() c:compact{} end)
  c:wait(function() return #c:manifest() == 1 and not steps.entry(c, inputs[1]) end, "2m", "the merge is committed")
  local output = c:manifest()[1].path
  c:node("writer-1"):hostile{ kind = "reset" }
  c:sleep("10s")
  c:check(reader:has(output), "the reader moves its staged copy into place without a download")
  c:check(#reader:files() == 1, "nothing else remains")
end)

return suite:scenario("merges")
