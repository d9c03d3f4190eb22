-- Every copy of a merge source is destroyed, and the merge is abandoned because another source is deleted. The output
-- never came into force, so its removal does not violate last-copy.
return {
  name = "abandoned-merge-of-lost-file",
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local compactor = c:node("compactor-1")
    local sources = c:flush{ files = 2, bytes = "1MB" }
    c:settle("1m")
    for _, node in ipairs(c:nodes()) do
      if node ~= compactor then c.net:link(compactor, node, { bandwidth = "1Mbit/s" }) end
    end
    local output = true
    c:go(function() output = c:compact{ inputs = 2 } end)
    c:sleep("2s")
    for _, node in ipairs(c:nodes()) do node:remove(sources[1]) end
    c:delete(sources[2])
    c:sleep("30s")
    c:check(output == nil, "the merge was not abandoned")
  end,
}
