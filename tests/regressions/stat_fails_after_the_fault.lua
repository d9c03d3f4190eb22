-- A call that began during a disk fault may fail after its end. The node then rightly takes its copy for missing.
return {
  name = "stat-fails-after-the-fault",
  about = "transfer-budget allows a download after a failed look at the file.",
  cluster = { readers = 1 },
  storage = { latency = "100ms" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:flush{}
    c:settle()
    c.net:refuse("writer-1")
    reader:disk{ stat_error = 1 }
    reader:scrub()
    c:check(c:wait_event("download-begin", { node = reader }), "the reader does not take its copy for missing")
    c:check(c:wait_event("pull-begin", { node = reader }), "the reader does not repeat the pull")
    c:sleep("10ms")
    reader:disk{}
    c:sleep("1s")
  end,
}
