-- Two writers have files that a forced cluster has undone, and both register them. The commands of one are delayed
-- until the other has registered the files, and a client has deleted one and rewritten another.
return {
  name = "undone-file-registered-twice",
  about = "The late registration of an undone file does not undo a later change.",
  cluster = { writers = 2, readers = 3, leader = "reader-2" },
  closing = "short",
  run = function(c)
    local early, late, survivor = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    survivor:kill{ host = false }
    local paths = early:flush{ files = 3, bytes = 100 }
    c:sleep("1s")
    c:node("reader-2"):kill{ host = false }
    c:node("reader-3"):kill{ host = false }
    early:disk{ read_error = 1 }
    late:disk{ read_error = 1 }
    survivor:start{ force_new_cluster = true }
    c:sleep("10s")
    late:disk{}
    c:check(c:wait_event("flush-queued", { node = late }), "the files are not recovered")
    c.net:link(late, "all", { latency = "1500ms" })
    early:disk{}
    c:wait(function() return #c:manifest() == 3 end, "2s", "the other writer has registered the files")
    c:delete(paths[1])
    early:rewrite(paths[2])
    c:sleep("10s")
    c.net:link(late, "all", { latency = "1ms" })
    c:sleep("20s")
    c:check(#c:manifest() == 2, "the deleted file is registered again")
    for _, entry in ipairs(c:manifest()) do
      c:check(entry.origin_node_id == "writer-1", "a late registration has replaced a file")
    end
  end,
}
