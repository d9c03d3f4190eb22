-- A reader pulls the output of a merge and is killed. The output is withdrawn, but only the forced
-- cluster applies that entry. The reader learns of it from a snapshot.
return {
  name = "output-withdrawn-by-a-forced-log",
  about = "A node may remove the output of a merge that its earlier process pulled.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    writer:flush{ files = 2, bytes = 100 }
    c:settle()
    c:node("reader-2"):kill{ host = false }
    c:go(function() c:compact{ inputs = 2 } end)
    local _, output = c:wait_event("download-published", { node = reader })
    c:check(output, "the reader does not fetch the output")
    reader:kill{ host = false }
    c:go(function() writer:propose{ type = "DeleteFile", path = output } end)
    c:sleep("100ms")
    writer:kill{ host = false }
    writer:start{ force_new_cluster = true }
    c:sleep("1s")
    reader:start()
    c:wait(function() return not reader:has(output) end, "1m", "the output is removed")
  end,
}
