-- A survivor is the only voter until others follow it, and its volume is snapshotted at that time. It is restored after
-- the others have taken over. With one other voter, that one needs the restored node's vote to lead again.
return {
  name = "regression-restored-from-a-time-as-sole-voter",
  about = "A node whose restored log makes it the only voter follows the leader instead of electing itself.",
  params = { writers = 2 },
  cluster = function(params) return { writers = params.writers, readers = 0 } end,
  closing = "short",

  run = function(c)
    local survivor, other = c:node("writer-1"), c:node("writer-2")
    for _, n in ipairs(c:nodes()) do n:kill() end
    survivor:start{ force_new_cluster = true }
    c:sleep("1s")
    survivor:flush{ files = 2, bytes = "1KiB" }
    c:sleep("1s")
    local snapshot = survivor:snapshot_volume()
    for _, n in ipairs(c:nodes()) do n:start() end
    c:sleep("5s")
    if c:leader() == survivor then c:force_election() end
    other:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    survivor:kill()
    survivor:restore_volume(snapshot)
    survivor:start()
    c:wait(function() return survivor:ready() and survivor:holds_all() end, "20s", "the node catches up")
  end,
}
