-- A new version of a file is registered while the reader's disk reports no free space at all.
return {
  name = "room-on-a-disk-that-refuses-writes",
  about = "A node may become unready to make room while the fault `full` is active.",
  cluster = { writers = 1, readers = 1, config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  expect = { may_have_no_effect = { "disk.full" } },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = c:flush{ bytes = 2000 }[1]
    c:settle()
    reader:disk{ full = true }
    local attacker = c:attacker{ on_path = { writer, reader } }
    attacker:drop{ type = "FetchFile", from = reader, for_ = "1s" }
    c:flush{ path = path, bytes = 1000 }
    c:wait(function() return not reader:ready() end, "1m", "the reader makes room")
  end,
}
