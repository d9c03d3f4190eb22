-- A process cannot read the note of verified files, finds a listed file damaged, and is killed. The next process must
-- not take that file for intact.
return {
  name = "unreadable-progress-note",
  about = "A node removes a note of verified files that it cannot read.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    local path = c:flush{ bytes = 100 }[1]
    c:settle("1m")
    reader:kill{ host = false }
    c:flush{ bytes = "1MiB" } -- This download keeps the reader unready.
    c.net:link(reader, "all", { bandwidth = "200kbit/s" })
    reader:start()
    c:sleep("12s")
    reader:kill{ host = false }
    reader:corrupt(path)
    reader:disk{ read_error = 1 }
    reader:start()
    c:sleep("50ms")
    reader:disk{ read_error = false, write_error = 1 } -- The damaged file cannot be replaced.
    c:sleep("3s")
    reader:kill{ host = false }
    reader:disk{}
    c.net:heal()
    reader:start()
    c:settle("2m")
  end,
}
