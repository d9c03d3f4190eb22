-- The way back of nodes that died. Nobody heard a goodbye, so to the others they still are what they were, and
-- whoever says otherwise could be somebody who took the second MAC off one of their joins. The node that kept
-- its folder knows the others by it: stopped in order, it says goodbye for the life that could not. The one
-- with an empty folder knows nobody: an operator takes its record away.
local within = require("_within")

-- What `arc` has given up it does not fetch again, so it takes a new file to show that the node is served.
local function check_let_in(c, writer, node)
  local path
  within(c, 60, node.id .. " gets a new file", function()
    if path and node:has(path) then return true end
    path = writer:flush{ bytes = "1KiB" }[1]
    c:sleep("5s")
  end)
end

return {
  name = "mixed-downgrade-after-crash",
  about = "A `current` node that crashed and restarts as `arc` is refused until it was stopped in an orderly "
    .. "way, or its record was removed.",
  params = { refused_for = "30s" },
  cluster = { writers = 1, readers = 4, release = "current" },
  closing = "short",
  expect = { accept = { "arc" } },

  run = function(c)
    local writer, kept, emptied = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    writer:flush{ files = 2 }
    c:settle("1m")
    kept:kill()
    emptied:kill()
    c:sleep("2s")
    kept:start{ release = "arc" }
    emptied = emptied:replace{ identity = "stable", volume = "lost", grace = "0s", release = "arc" }
    writer:flush{ files = 2 }
    c:sleep(c.params.refused_for)
    c:check(not kept:holds_all(), "a node that nobody knows as older was served as one")
    c:check(not emptied:holds_all(), "an empty node that nobody knows as older was let in")
    -- `arc` asks no more once it knows a leader, so its one join must not go to the other node that is shut out.
    emptied:kill{ host = false }
    kept:restart{ down = "1s" }
    check_let_in(c, writer, kept)
    c:check(writer:propose{ type = "RemoveNode", node_id = emptied.id }.status == "ok", "the record stays")
    emptied:start()
    check_let_in(c, writer, emptied)
  end,
}
