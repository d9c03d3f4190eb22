-- The compactor has lost its output, and two pods share a DNS name, so some of its requests reach the wrong one. It
-- must give the merge up without an answer from every peer.
return {
  name = "lost-merge-output-and-twin",
  cluster = { readers = 1, advertise = "name", config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    c:add{ id = "reader-1" }
    c:sleep("20s")
    c:flush{ files = 2 }
    c:settle()
    c:go(function() c:compact{ inputs = 2 } end)
    local _, output = c:wait_event("merge-committed", { node = writer })
    c:check(output, "the merge is not committed")
    writer:remove(output)
    c:sleep("6m")
  end,
}
