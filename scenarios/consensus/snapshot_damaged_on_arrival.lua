-- A running node receives a snapshot and cannot restore it. By then the consensus library has discarded the log. The
-- node must leave its manifest unchanged, apply no entry that follows the snapshot, and exit. At its next start it
-- finds the snapshot intact on the disk.
local snapshot = require "_snapshot"

return {
  name = "consensus-snapshot-damaged-on-arrival",
  about = "A running node receives a damaged snapshot from its leader. It exits without changing its manifest, and recovers at its next start.",
  phase = 3,
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    local late = c:node("reader-1")
    snapshot.fill(c)
    for _, kind in ipairs{ "truncate", "unfinished" } do
      late:kill()
      snapshot.fill(c)
      c:flush{ files = 2 } -- adds log entries after the snapshot
      late:corrupt_snapshot{ kind = kind, incoming = true }
      late:start()
      c:sleep("1s")
      c:wait(function() return not late:up() end, "30s", "the node exits on a snapshot with damage of kind " .. kind)
      late:start()
      c:wait(function() return late:ready() end, "1m", "the node is ready")
    end
  end,
}
