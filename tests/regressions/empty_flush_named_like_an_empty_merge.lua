-- The output of a merge of empty files is empty. A client flushes another empty file under its name, before the merge is
-- registered.
return {
  name = "empty-flush-named-like-an-empty-merge",
  about = "merge-is-current does not take a flush for a merge that has the same name and bytes.",
  cluster = { writers = 1, readers = 1, compactors = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local compactor = c:node("compactor-1")
    local source = c:flush{ bytes = 0 }[1]
    c:settle()
    c:go(function() c:compact{ inputs = 1 } end)
    local _, output = c:wait_event("file-stored", { node = compactor })
    c:check(output, "the compactor stores no output")
    c.net:isolate(compactor, { for_ = "2s" })
    c:delete(source)
    c:flush{ path = output, bytes = 0 }
    c:sleep("5s")
  end,
}
