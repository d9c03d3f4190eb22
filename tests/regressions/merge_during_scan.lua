-- A starting node reads the completion files of earlier processes. It must not take the file of a merge that it has
-- just begun for one of those: the outdated state made the merge hang.
return {
  name = "merge-during-scan",
  about = "A merge that begins while the node scans its completion files completes.",
  cluster = { readers = 1 },
  storage = { latency = "10ms", read = "2MB/s" }, -- The scan is still reading a file when the merge replaces it.
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    c:flush{ files = 2, bytes = 10 }
    c:settle()
    for delay_ms = 850, 1000, 15 do
      writer:disk{ list_error = 1 } -- The scan fails, and is repeated a second later.
      writer:restart()
      c:sleep("100ms")
      writer:disk{}
      c:sleep(delay_ms / 1000)
      c:check(c:compact{ inputs = 1, timeout = "1m" }, "the merge completes")
    end
  end,
}
