-- The leader's snapshot is damaged on its disk while it runs, and then a lagging node needs it. A node that receives a
-- snapshot discards its log, so a damaged one would disable every lagging member. The leader must detect the damage,
-- take a new snapshot from memory although nothing is being written, and send that.
local snapshot = require "_snapshot"

return {
  name = "consensus-snapshot-rots-at-the-leader",
  about = "The leader's stored snapshot is damaged when a lagging node needs it. The leader takes a new one and sends that.",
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
