-- The crash takes one of the two logs. No leader can then admit the replacement, so the second node has no peer to hand
-- its files to.
return {
  name = "limit-lost-logs",
  about = "A cluster of two loses its files when one pod crashes, and both are replaced without their volumes.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    c:flush{ bytes = 100 }
    c:settle()
    for place, node in ipairs(c:nodes()) do
      node:replace{ identity = "stable", volume = "lost", grace = place == 1 and 0 or "30s" }
      c:sleep("1m")
    end
  end,
}
