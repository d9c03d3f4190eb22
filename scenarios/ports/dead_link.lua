-- During a partition of 30 s, TCP's retransmission time-out grows to 25 s. A node that kept its consensus connections
-- would wait that long after the partition has healed, so it must give them up and dial again.
return {
  name = "ports-dead-link",
  about = "A reader that was cut off for 30 s receives the log again within seconds.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    c.net:isolate(reader)
    c:sleep("30s")
    c.net:heal()
    local path = c:flush{ bytes = 100 }[1]
    c:wait(function() return reader:has(path) end, "12s", "the reader gets a new file")
  end,
}
