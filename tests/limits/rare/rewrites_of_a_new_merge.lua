-- A writer's disk hangs while it finishes a merge, and a peer rewrites the merged file twice. The
-- writer takes its copy for the output of an abandoned merge, but is already removing the source.
return {
  name = "limit-rewrites-of-a-new-merge",
  about = "A node hides its own merged file after missing a rewrite, and lacks its rows for a while.",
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
