-- A well-formed snapshot contains some entries that no valid command could have made: paths that escape the store,
-- empty entries, entries without a hash. An older release may have written it. The node must skip exactly those
-- entries, keep all others, and become ready.
local snapshot = require "_snapshot"

return {
  name = "consensus-snapshot-with-bad-entries",
  about = "A node starts from a snapshot with invalid entries. It skips them, keeps the valid ones, and becomes ready.",
  phase = 3,
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    snapshot.fill(c)
    local node = c:node("reader-1")
    for _, kind in ipairs(snapshot.readable) do
      c:check(node:corrupt_snapshot{ kind = kind }, "the node has no snapshot")
      node:restart{ down = "1s" }
      c:wait(function() return node:ready() end, "1m", "the node is ready after " .. kind)
      c:flush{ bytes = "2KiB" }
      c:settle("1m")
      c:check(node:holds_all(), "a valid entry was dropped with the invalid ones")
    end
  end,
}
