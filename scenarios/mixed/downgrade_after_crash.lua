-- Crashed nodes are rolled back to `arc`. They sent no leave notice, so peers still list them as `current`, and a join
-- without the second MAC could be an attacker's stripped copy. The node that kept its data folder knows its peers from
-- it: when it is stopped gracefully, it sends the leave notice that the crashed process could not. The node with an
-- empty folder knows no peer, so an operator removes its member record.
local within = require("_within")

-- `arc` never retries a pull that it has given up, so only a new file can show that the node is served.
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
  about = "A `current` node crashes and restarts as `arc`. It is refused until it is stopped gracefully or "
    .. "its member record is removed.",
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
    c:check(not kept:holds_all(), "a downgraded node was served without a leave notice")
    c:check(not emptied:holds_all(), "an empty downgraded node was admitted without a leave notice")
    -- `arc` stops asking once it knows a leader, so its only join must not go to the other locked-out node.
    emptied:kill{ host = false }
    kept:restart{ down = "1s" }
    check_let_in(c, writer, kept)
    c:check(writer:propose{ type = "RemoveNode", node_id = emptied.id }.status == "ok", "the member record was not removed")
    emptied:start()
    check_let_in(c, writer, emptied)
  end,
}
