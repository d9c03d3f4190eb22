-- The leader's snapshot is damaged on its disk while it runs, and then a late node needs it. Whoever gets a snapshot
-- gives up its log for it, so a damaged one would put every late member out of action. The leader must notice,
-- take a new one from its memory although nothing is being written, and send that.
local snapshot = require "_snapshot"

return {
  name = "consensus-snapshot-rots-at-the-leader",
  about = "A leader whose stored snapshot is damaged sends a new one instead.",
  phase = 3,
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    local late = c:node("reader-1")
    for _, kind in ipairs{ "flip", "truncate" } do
      late:kill()
      snapshot.fill(c)
      c:check(c:leader():corrupt_snapshot{ kind = kind }, "the leader has no snapshot")
      late:start()
      c:wait(function() return late:ready() end, "1m", "the late node is ready")
      c:check(late:holds_all(), "the late node lacks files")
    end
  end,
}
