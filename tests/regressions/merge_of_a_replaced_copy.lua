-- A writer has flushed rows over an empty file, and that is committed before the writer learns of
-- it. A merge must not read those rows in place of the empty file, whose bytes then return.
return {
  name = "regression-merge-of-a-replaced-copy",
  about = "A simulated merge reads the version that its request names.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local writer, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    writer:flush{ path = path, bytes = 0 }
    assert(c:force_election())
    c:settle()
    c:check(c:primary() == writer and c:leader() ~= writer, "the primary writer does not lead")
    writer:flush{ path = path, bytes = 100 }
    assert(c:wait_event("file-registered", { node = c:leader() }))
    c:go(function() c:compact{ inputs = 1 } end)
    c:sleep("10us")
    writer:pause("500ms")
    c:leader():flush{ path = path, bytes = 0 }
    c:check(c:wait_event("merge-complete", { node = writer }), "the writer merges the file")
  end,
}
