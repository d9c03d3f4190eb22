-- A firewall rule closes one port of two writers, one of which leads. Consensus messages still pass, so no election
-- starts. But joining nodes have to dial the leader, and so do other writers to register files. The cluster looks
-- healthy while no node can join. The leader has to notice that it reaches others but none reaches it, and hand over to
-- a voter that can be dialled, not to the other blocked writer.
return {
  name = "consensus-undialled-leader",
  about = "Peers can no longer connect to the leader. It hands over leadership, so that new pods can join and other writers can register files.",
  phase = 3,
  params = { how = "refuse", files = 10 },
  cluster = { writers = 3, readers = 3 },
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local old, fellow, writer = c:leader(), c:node("writer-2"), c:node("writer-3")
    c:flush{ files = c.params.files, bytes = "50KiB" }
    c:settle("1m")
    c.net[c.params.how](c.net, { old, fellow }) -- refuse, or blackhole
    local began = c:now()
    c:go(function() writer:flush{ files = c.params.files, bytes = "50KiB" } end)
    local emptied = c:node("reader-1"):replace{ identity = "stable", volume = "lost" }
    local fresh = c:add{ role = "reader" }
    c:wait(function() return c:leader() and c:leader() ~= old end, "25s", "another node is the leader")
    c:metric("undialled_s", c:now() - began)
    local heir = c:leader()
    c:check(heir ~= fellow, "the new leader is unreachable too")
    c:wait(function() return emptied:ready() and fresh:ready() end, "3m", "the new and the emptied pod are ready")
    c:wait(function() return #c:manifest() == 2 * c.params.files end, "1m", "the other writer's files are registered")
    c:sleep("2m")
    c:check(c:leader() == heir, "leadership moved on without a reason")
    c.net:heal()
    c:settle("2m")
  end,
}
