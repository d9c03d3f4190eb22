-- The disk of the primary writer fills up under c:flush with `every`. The load must move to the new primary.
return {
  name = "load-follows-a-failover",
  cluster = { writers = 2, readers = 1 },
  closing = "short",

  run = function(c)
    c:go(function()
      c:sleep("3s")
      c:node("writer-1"):disk{ full = true }
    end)
    local paths = c:flush{ files = 4, every = "2s" }
    c:check(#paths == 4 and paths[1]:find("writer%-1") and paths[4]:find("writer%-2"), "the load has not moved")
  end,
}
