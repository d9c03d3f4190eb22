-- The last of two nodes is the sole voter. Nobody can take its vote, so it stops like the node of a one-node cluster.
local function time_stop(c, node)
  local began = c:now()
  node:stop()
  return c:now() - began
end

---@type replisim.Scenario
return {
  name = "last-of-two-stops",
  about = "A sole voter whose only peer has left does not wait for permission to leave.",
  cluster = { writers = 2, readers = 0 },
  closing = "short",
  run = function(c)
    local first, last = table.unpack(c:nodes())
    first:stop()
    c:sleep("10s")
    c:check(time_stop(c, last) < 1, "the node waits although it has no files")
    last:start()
    c:wait(function() return last:ready() end, "20s", "the sole voter is ready")
    last:flush{ bytes = "1KiB" }
    c:sleep("10s")
    c:check(time_stop(c, last) < 26, "the node waits for longer than shutdown_timeout")
    first:start()
    last:start()
  end,
}
