-- The leader's periodic discovery falls into the moment in which it has handed over and knows no leader. Its join would
-- reach the successor after the permission to leave, and the successor would take back the replacement's vote.
return {
  name = "stopping-leader-joins-its-successor",
  about = "A stopping voter does not join again, which would make the leader count on its vote.",
  cluster = { writers = 2, readers = 1, voters = 2 },
  network = { latency = "10ms" },
  closing = "short",
  run = function(c)
    c:sleep("3970ms")
    c:node("writer-1"):stop{ grace = 30 }
    c:sleep("5s")
    c:check(c:leader() ~= nil, "the cluster has no leader")
  end,
}
