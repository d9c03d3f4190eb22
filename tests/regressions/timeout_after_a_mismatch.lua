-- The time of a try may run out while its wrong bytes are being removed. The attempt must end all the same.
return {
  name = "timeout-after-a-mismatch",
  about = "A wrong checksum ends the attempt, even if the try then times out.",
  cluster = { readers = 2, config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:node("writer-1"):hostile{ kind = "corrupt-body", for_ = "10s" }
    reader:disk{ slow = "400ms" }
    c:flush{ bytes = 100 }
    c:sleep("10s")
  end,
}
