-- The way that Arc's makers advise: all nodes are stopped, and then all are started as the new release.
return {
  name = "rotation-to-arc-26-09-stopped",
  about = "An upgrade from `arc` to `arc-26.09` works when all nodes are stopped before the first one is "
    .. "started again.",
  params = {},
  cluster = { writers = 1, readers = 2, release = "arc" },
  closing = "short",
  expect = { accept = { "arc", "arc-26.09" } },

  run = function(c)
    c:flush{ files = 5 }
    c:settle("1m")
    local nodes = c:nodes{}
    for i = #nodes, 1, -1 do nodes[i]:stop{ grace = "30s" } end
    for _, node in ipairs(nodes) do node:start{ release = "arc-26.09" } end
    c:wait(function() return c:leader() ~= nil end, "2m", "the cluster has a leader")
    -- Arc tries a registration once (reference/registered_once.lua), so the writer first joins again.
    c:sleep("30s")
    c:flush{ files = 5 }
    c:settle("5m")
    for _, node in ipairs(nodes) do
      c:check(node.release == "arc-26.09", node.id .. " runs " .. node.release)
      c:check(node:holds_all(), node.id .. " lacks files after the upgrade")
    end
    c:check(#c:manifest() == 10, "the manifest has " .. #c:manifest() .. " files")
  end,
}
