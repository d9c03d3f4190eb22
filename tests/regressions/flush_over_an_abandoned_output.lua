-- A merge is given up while a flush under the name of its output is being stored, and the writer is killed before that
-- flush ends. Without the completion file, the next process registers the output beside its inputs.
return {
  name = "flush-over-an-abandoned-output",
  about = "The output of an abandoned merge is not registered if the flush that was to replace it fails.",
  cluster = { writers = 1, readers = 0 },
  closing = "short",
  expect = { may_have_no_effect = { "disk.slow" } },
  run = function(c)
    local writer = c:node("writer-1")
    local inputs = writer:flush{ files = 2, bytes = 100 }
    c:settle()
    writer:disk{ slow = "1s" }
    c:go(function() pcall(c.compact, c, { inputs = 2, timeout = "1m" }) end)
    local _, path = c:wait_event("file-stored", { node = writer })
    c:check(path, "the writer stores no output")
    c:go(function() pcall(writer.flush, writer, { path = path, bytes = "100Mi" }) end)
    writer:propose{ type = "DeleteFile", path = inputs[1] }
    c:sleep("8s")
    writer:kill()
    writer:disk{ slow = 0 }
    writer:start()
    c:sleep("30s")
    c:check(not writer:has(path), "the output of the abandoned merge is still there")
  end,
}
