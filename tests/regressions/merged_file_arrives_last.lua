-- One file is lost, so the cluster never becomes idle. The final checks wait only for a merged file, which a rescan
-- finds after they have stopped waiting for the lost one.
return {
  name = "merged-file-arrives-last",
  about = "The final checks give a node time to remove the stand-ins of a file that has just arrived.",
  cluster = { writers = 1, readers = 2, config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = 2, bytes = 1000 }
    c:settle()
    reader:disk{ sync_error = 1 }
    c:compact{ inputs = 2 }
    local lost = c:flush{ bytes = 100 }[1]
    c:sleep("1s")
    writer:remove(lost)
    c:node("reader-2"):remove(lost)
    c:sleep("420.3s") -- The next rescan is due just before a poll of the final checks.
  end,
}
