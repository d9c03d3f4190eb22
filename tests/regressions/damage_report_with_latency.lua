-- Both peers find a missing copy during a stop, and the later questions then travel longer than the first. The peers
-- keep reporting the damage, so the writer waits until they have verified every file, and they find a second one.
return {
  name = "damage-report-with-latency",
  cluster = { writers = 1, readers = 2, consensus = "ideal", config = { shutdown_timeout = 34 } },
  network = { latency = "1ms" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local writer, paths = c:node("writer-1"), c:flush{ files = 64, bytes = 100 }
    c:settle()
    table.sort(paths)
    -- Peers verify from the last path backwards, and need over half of the timeout to reach the first.
    for _, reader in ipairs(c:readers()) do
      assert(reader:remove(paths[1]) and reader:remove(paths[#paths]))
    end
    c:go(function()
      assert(c:wait_event("pull-begin"))
      c:sleep("1ms")
      for _, reader in ipairs(c:readers()) do
        c.net:link(writer, reader, { latency = "50ms" })
        reader:disk{ slow = "150ms" }
      end
    end)
    writer:stop{ volume = "lost", grace = "2m" }
  end,
}
