-- Files change as the stop begins, so answers of the only peer cover just a part of each full question.
return {
  name = "handover-in-many-batches",
  about = "A handover does not slow down while its peer keeps verifying files.",
  cluster = { writers = 1, readers = 1, limits = { handover_files = 4 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local paths = writer:flush{ files = 40, bytes = 100 }
    c:settle()
    c:delete(paths[1])
    local began = c:now()
    c:go(function() writer:flush{ path = paths[2], bytes = 200 } end)
    reader:stop()
    c:check(c:now() - began < 3, "the stop has paused between batches")
    reader:start()
  end,
}
