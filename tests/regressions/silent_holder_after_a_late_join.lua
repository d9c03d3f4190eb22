-- A new reader cannot join for six minutes. It then learns of the only holder of a file, which it
-- cannot reach for three minutes.
return {
  name = "silent-holder-after-a-late-join",
  about = "The time before a node has joined does not count as waiting for a silent peer.",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local reader = c:add{ role = "reader" }
    c.net:isolate(reader)
    c:sleep("6m")
    writer:flush{ bytes = 100 }
    writer:disk{ read_error = 1 }
    c:sleep("1s")
    c.net:heal()
    c.net:isolate(writer)
    c:sleep("3m")
    c:check(not reader:ready(), "the reader is ready without the file")
  end,
}
