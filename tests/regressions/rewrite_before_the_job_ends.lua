-- A merge is in force, but the compactor's disk is stuck, so its job has not ended. A writer rewrites the merged file.
return {
  name = "rewrite-before-the-job-ends",
  about = "A compactor reads its merged file until a rewrite of it arrives.",
  cluster = { writers = 1, readers = 1, compactors = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer, compactor = c:node("writer-1"), c:node("compactor-1")
    c:flush{ files = 2, bytes = 1000 }
    c:settle()
    c:go(function() c:compact{ inputs = 2 } end)
    local _, output = c:wait_event("merge-complete", { node = compactor })
    c:check(output, "the merge does not complete")
    compactor:disk{ stuck = "2s" }
    c:sleep("1s")
    writer:rewrite(output)
    c:sleep("3s")
  end,
}
