-- The compactor has handed its files over, and waits because a full disk keeps writer-2 from storing the log. Its copy
-- of the merged file is about to go, so writer-2 must keep the sources.
---@type replisim.Scenario
return {
  name = "room-while-a-voter-waits-to-leave",
  about = "A node does not rely on the copy of a stopping peer that asks no more questions.",
  cluster = { writers = 2, readers = 0, compactors = 1,
    config = { max_staleness = 3, raft_election_timeout = 1500, raft_heartbeat_timeout = 1500 } },
  closing = "short",
  expect = { may_have_no_effect = true },
  run = function(c)
    local full = c:node("writer-2")
    c:flush{ files = 4, bytes = 100 }
    c:settle()
    full:disk{ full = true }
    c:sleep("2s")
    c:go(function() c:truncate_log() end)
    c:sleep("2500ms")
    full:flush{ bytes = 1 }
    c:go(function() c:compact{ inputs = 4 } end)
    c:sleep("2s")
    c:go(function() c:node("compactor-1"):stop() end)
    c:sleep("20s")
    full:disk{}
    c:sleep("15s")
  end,
}
