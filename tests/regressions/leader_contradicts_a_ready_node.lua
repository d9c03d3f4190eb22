-- A node of Arc confirms a file, is restored from a snapshot, and votes for a node that lacks the file. The new leader
-- commits other entries in its place.
return {
  name = "leader-contradicts-a-ready-node",
  about = "A node may become unready when a leader contradicts its committed log.",
  cluster = {
    writers = 3, readers = 0, leader = "writer-1", releases = { ["writer-2"] = "arc", ["writer-3"] = "arc" },
  },
  closing = "short",
  expect = { judge = "current", at_most = { never_visible = 1 } },
  run = function(c)
    local witness, forgetful, behind = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    c:settle()
    local snapshot = forgetful:snapshot_volume()
    c.net:isolate(behind)
    witness:flush{ bytes = 100 }
    c:sleep("200ms")
    forgetful:kill()
    c.net:heal()
    c.net:isolate(witness)
    forgetful:restore_volume(snapshot)
    forgetful:start()
    c:sleep("30s")
    behind:flush{ bytes = 100 }
    c:sleep("1s")
    c.net:heal()
    c:sleep("30s")
    c:check(not witness:ready(), "the contradicted node is ready")
  end,
}
