-- Every download fails with an I/O error, and the node learns only from the free space that the disk is full.
return {
  name = "full-disk-behind-write-errors",
  about = "A node may become unready to make room, even if no download has failed for lack of space.",
  cluster = { writers = 1, readers = 2, config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  expect = { may_have_no_effect = { "disk.free" } },
  run = function(c)
    local reader = c:node("reader-2")
    local path = c:flush{ bytes = 1000 }[1]
    c:settle()
    c.net:link("all", reader, { latency = "50ms" })
    c:go(function() c:node("writer-1"):rewrite(path) end)
    c:check(c:wait_event("pull-begin", { node = reader }), "the reader does not pull the new version")
    reader:disk{ free = 500, write_error = 1 }
    c:check(c:wait_event("pull-end", { node = reader }), "the pull does not end")
    c:sleep("10ms")
    reader:disk{}
    c:check(c:wait_event("unready", { node = reader }), "the reader does not become unready to make room")
    c:settle("2m")
  end,
}
