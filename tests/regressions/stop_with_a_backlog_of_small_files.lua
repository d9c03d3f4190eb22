-- The link is so thin that registrations go on for most of the handover. It can carry 125 files.
return {
  name = "stop-with-a-backlog-of-small-files",
  about = "A stopping writer that is still registering files sends each to only one peer.",
  cluster = { writers = 1, readers = 2 },
  network = { bandwidth = "50kB/s" },
  closing = "short",
  run = function(c)
    local writer, saved = c:node("writer-1"), 0
    local paths = writer:flush{ files = 200, bytes = "10kB" }
    c:sleep("1s")
    writer:stop()
    for _, path in ipairs(paths) do
      if c:node("reader-1"):has(path) or c:node("reader-2"):has(path) then saved = saved + 1 end
    end
    c:check(saved > 125 / 2, "only " .. saved .. " files were saved")
    writer:start()
  end,
}
