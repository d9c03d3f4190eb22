-- After five minutes a merge goes ahead although no peer has its output. If the compactor has lost the output too, the
-- merge would replace intact files by one that no node has.
return {
  name = "lost-merge-output",
  about = "A merge whose output no node has is taken back.",
  cluster = { readers = 1, config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local sources = c:flush{ files = 2 }
    c:settle()
    c:go(function() c:compact{ inputs = 2 } end)
    local _, output = c:wait_event("merge-committed", { node = writer })
    c:check(output, "the merge is not committed")
    writer:remove(output)
    c:sleep("8m")
    c:check(#c:manifest() == 2 and c:manifest()[1].path == sources[1], "the sources stay in force")
  end,
}
