-- A faulty time server moves all clocks by half an hour, node by node, minutes apart. While only some have moved, the
-- two groups refuse each other. No data is lost: nodes whose clocks agree keep working, and once all agree every node
-- gets every file, without a restart or manual intervention.
return {
  name = "clock-all-set-one-by-one",
  about = "The clocks of a cluster jump forward one by one, so its nodes refuse each other. The cluster "
    .. "recovers by itself once all clocks agree.",
  phase = 3,
  params = { by = "30m" },
  cluster = { writers = 1, readers = 4 },
  limit = "6h",

  run = function(c)
    local refused = false
    for _, node in ipairs(c.rng:shuffle(c:nodes())) do
      node:clock{ jump = c.params.by }
      local path = c:flush{ files = 1 }[1]
      c:sleep("1m..3m")
      for _, other in ipairs(c:nodes()) do refused = refused or not other:has(path) end
    end
    c:check(refused, "no node was refused while the clocks disagreed")
    local paths = c:flush{ files = 2 }
    c:settle("15m")
    for _, node in ipairs(c:nodes()) do
      c:check(node:has(paths[1]), node.id .. " lacks a file although all clocks agree")
    end
  end,
}
