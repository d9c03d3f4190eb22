-- A writer's disk hangs while it finishes a merge and removes the source. A peer rewrites the
-- merged file twice.
return {
  name = "regression-rewrites-of-a-new-merge",
  about = "A node keeps reading its own merged file after missing a rewrite.",
  cluster = { writers = 2, readers = 1, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local merger, peer = c:node("writer-1"), c:node("writer-2")
    merger:flush{ bytes = 100 }
    c:settle()
    c:go(function() c:compact{ inputs = 1 } end)
    assert(c:wait_event("merge-complete", { node = merger }))
    merger:disk{ stuck = "5s" }
    for _ = 1, 2 do
      c:sleep("1s")
      assert(peer:rewrite(c:manifest()[1].path))
    end
    c:sleep("5s")
  end,
}
