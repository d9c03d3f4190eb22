-- A starting writer rewrites a file, but a merge of that file reaches the leader first. The writer
-- becomes ready before it learns of the merge, while its queries still skip the rewritten file.
return {
  name = "regression-rewrite-of-a-merged-source",
  about = "A starting node's unregistered rewrite may hide rows that were just merged.",
  cluster = { writers = 3, readers = 0, compactors = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local sources = c:flush{ files = 2, bytes = 100 }
    c:flush{ bytes = "8MiB" } -- Hashing it keeps the writer unready for some seconds.
    c:settle()
    writer:kill()
    writer:disk{ slow = "100ms" }
    writer:start()
    assert(c:wait_event("barrier-end", { node = writer }))
    c.net:link("writer-1", writer, { latency = "5s" })
    c:go(function() writer:rewrite(sources[1]) end)
    assert(c:wait_event("flush-queued", { node = writer }))
    assert(c:compact{ inputs = 2 })
    c:sleep("10s")
  end,
}
