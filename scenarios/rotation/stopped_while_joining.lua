-- A pod is deleted just as it starts, as when a second rollout overtakes the first. Its join is not committed yet. A
-- leave notice that overtook the join would be forgotten when the join is applied.
return {
  name = "rotation-stopped-while-joining",
  about = "A node is stopped while its join is being committed. The leader lists it as leaving, not as dead.",
  cluster = { writers = 1, readers = 2, consensus = { kind = "ideal", delay = "5ms..50ms" } },
  closing = "short",

  run = function(c)
    local leader = c:node("writer-1")
    for _ = 1, 16 do
      local node = c:node("reader-2"):replace{ identity = "stable", volume = "keep" }
      local address = node.addr
      c:wait(function() return node:up() and node.addr ~= address end, "1m", "the next pod starts")
      c:sleep("0ms..20ms")
      node:stop()
      c:sleep("2s")
      c:check(leader:members()[node.id] == "leaving", "the leader has forgotten the leave notice")
      node:start()
      c:settle("1m")
    end
  end,
}
