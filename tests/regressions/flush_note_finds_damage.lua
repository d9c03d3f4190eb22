-- The check of an old flush note reads a file that the note of verified files lists, and finds it damaged. The next
-- process must not take that file for intact.
return {
  name = "flush-note-finds-damage",
  about = "A node drops its note of verified files when the check of another version finds a listed file damaged.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle("1m")
    writer:kill{ host = false }
    c:node("writer-1"):flush{ bytes = "1MiB" } -- This download keeps the writer unready.
    c.net:link(writer, "all", { bandwidth = "200kbit/s" })
    writer:start()
    c:sleep("12s")
    writer:disk{ slow = "100ms" }
    c:go(function() writer:flush{ path = path, bytes = 100 } end)
    c:sleep("450ms") -- The flush has written its note, but has not replaced the file.
    writer:kill{ host = false }
    writer:disk{}
    writer:corrupt(path)
    c.net:isolate(writer) -- The damaged file cannot be replaced.
    writer:start()
    c:sleep("3s")
    writer:kill{ host = false }
    c.net:heal()
    writer:start()
    c:settle("2m")
  end,
}
