-- A starting writer verifies a file, which is then removed. The check of an old flush note is the first to notice.
return {
  name = "flush-note-finds-a-file-gone",
  about = "A node that learns from a flush note that a file is gone fetches it before it becomes ready.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer = c:node("writer-2")
    local paths = writer:flush{ files = 2, bytes = 100 }
    c:settle()
    c:go(function() writer:flush{ path = paths[1], bytes = 200 } end)
    c:wait(function() return c:manifest()[1].size_bytes == 200 end)
    writer:kill()
    writer:remove(paths[2])
    -- The pull of the second file keeps the writer unready, and a read error delays the note.
    writer:disk{ read_error = 1 }
    writer:start()
    c:sleep("2ms")
    writer:disk{}
    c:sleep("200ms")
    writer:remove(paths[1])
    c:sleep("10s") -- query-complete judges the moment at which it becomes ready
  end,
}
