-- The first stop takes one of the two logs. No leader can then admit the replacement, so the second node has no peer
-- to hand its files to.
return {
  name = "limit-lost-logs",
  about = "A cluster of two loses its files when both pods are replaced in turn without their volumes.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    c:flush{ bytes = 100 }
    c:settle()
    for _, node in ipairs(c:nodes()) do
      node:replace{ identity = "stable", volume = "lost" }
      c:sleep("1m")
    end
  end,
}
