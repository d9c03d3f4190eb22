-- A node does not rely on a copy that it could not read. If that file is merged before the node has checked it again,
-- the node counts the merged file as missing, which query-complete must allow.
return {
  name = "unreadable-stand-in",
  about = "A node may count a merged file as missing if it could not read a source.",
  cluster = { readers = 2, config = { replication_retry_max_attempts = 10 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 2 }
    c:settle()
    reader:disk{ stat_error = 1, write_error = 1 }
    reader:scrub()
    c:sleep("100ms")
    c:compact{ inputs = 2 }
    c:sleep("200ms")
    reader:disk{}
    reader:query()
  end,
}
