-- A node of Arc confirms some files, is restored from a snapshot, and votes for a starting node that lacks them. The
-- barrier of that node cannot cover them. The violation is reported, but attributed to Arc.
return {
  name = "barrier-after-arc-forgot-entries",
  about = "A barrier is not blamed for entries that were lost by a voter of Arc.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", releases = { ["writer-2"] = "arc" } },
  closing = "short",
  expect = { judge = "current", at_most = { never_visible = 10 } },
  run = function(c)
    local witness, forgetful, behind = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    c:settle()
    local snapshot = forgetful:snapshot_volume()
    witness:flush{ bytes = 100 }
    c:sleep("200ms")
    behind:kill()
    witness:flush{ files = 10, bytes = 100 }
    c:sleep("1s")
    forgetful:kill()
    witness:kill()
    forgetful:restore_volume(snapshot)
    forgetful:start()
    behind:start()
    c:sleep("30s")
    c:check(behind:ready(), "the node has passed no barrier")
  end,
}
