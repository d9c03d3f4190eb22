-- A writer is killed with several unregistered flushes of known paths, and restarts on a disk that fails many calls.
-- The writer has no leader, so all flush notes stay. No single pass reads them all within the limit of ten minutes.
return {
  name = "flush-notes-on-a-failing-disk",
  about = "After a disk error, the reading of flush notes resumes where it failed.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  expect = { may_have_no_effect = { "disk.list_error" } },
  run = function(c)
    local writer = c:node("writer-2")
    local paths = writer:flush{ files = 8, bytes = 100 }
    c:settle()
    c.net:isolate(writer)
    for _, path in ipairs(paths) do writer:flush{ path = path, bytes = 200 } end
    writer:kill()
    writer:disk{ read_error = 0.3, list_error = 0.3 }
    writer:start()
    c:sleep("1m")
    writer:disk{ list_error = 1 } -- Only the notes that are read by now can take effect.
    c.net:heal()
    c:wait(function()
      for _, entry in ipairs(c:manifest()) do
        if entry.size_bytes ~= 200 then return false end
      end
      return true
    end, "30s", "the flushes are registered")
    writer:disk{}
    c:sleep("5s")
  end,
}
