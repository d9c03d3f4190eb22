-- A second process has taken a node's name, and the node cannot join under its alias yet. No node record has its raft id
-- meanwhile, but it takes part in consensus, so a copy of its data folder must be refused.
return {
  name = "regression-copy-of-a-node-without-a-record",
  about = "A copy of a running node's volume is refused while that node has lost its name.",
  closing = "short",
  cluster = { writers = 3, readers = 0, leader = "writer-1", seeds = { "writer-1" } },

  run = function(c)
    local original, copy = c:node("writer-2"), c:add{ role = "writer" }
    copy:kill()
    copy:restore_volume(original:snapshot_volume(), { from = original })
    local attacker = c:attacker{ on_path = { original, "all" } }
    attacker:drop{ type = "JoinRequest", from = original }
    local twin = c:add{ id = "writer-2", role = "writer" }
    c:wait(function() return twin:ready() end, "1m", "the second process takes the name")
    copy:start()
    c:sleep("1s")
    attacker:stop()
    c:sleep("20s")
    c:check(not copy:up() and original:ready(), "the copy was not refused")
  end,
}
