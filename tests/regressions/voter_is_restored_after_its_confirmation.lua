-- A voter confirms an entry, and its volume is restored before the leader has stored that entry. The leader cannot
-- know that, and commits the entry with the confirmation.
return {
  name = "regression-voter-is-restored-after-its-confirmation",
  about = "A confirmation that a restore has erased is not reported as a commit without a majority.",
  closing = "short",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  expect = { lost = 1 },

  run = function(c)
    local leader, restored = c:node("writer-1"), c:node("writer-2")
    local snapshot = restored:snapshot_volume()
    c:node("writer-3"):pause("2s")
    leader:disk{ slow = "200ms" }
    c:go(function() restored:flush{ files = 1, bytes = "1KiB" } end)
    c:sleep("100ms")
    restored:kill()
    restored:restore_volume(snapshot)
    c:sleep("500ms")
    leader:disk{}
    restored:start()
    c:sleep("10s")
  end,
}
