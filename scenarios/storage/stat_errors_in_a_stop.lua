-- A writer stops, and loses its volume. Before it hands over the files that only it has, it checks that they still
-- exist, and that check fails with a disk error. It must wait for peers to copy them anyway.
return {
  name = "storage-stat-errors-in-a-stop",
  about = "A stopping node's disk briefly fails to stat its files. The node still hands them over before its volume is lost.",
  phase = 3,
  cluster = { writers = 2, readers = 1 },
  expect = { lost = 0 },

  run = function(c)
    local writer = c:node("writer-2")
    writer:disk{ stat_error = 1, read_error = 1 } -- so nobody gets a copy yet
    local paths = writer:flush{ files = 3, bytes = "4KiB" }
    c:wait(function() return #c:manifest() == #paths end, "10s", "the files are registered")
    c:go(function()
      c:sleep("1s")
      writer:disk{}
    end)
    writer:stop{ grace = "30s", volume = "lost" }
    for _, path in ipairs(paths) do
      c:check(c:node("writer-1"):has(path) or c:node("reader-1"):has(path), path .. " was lost with the volume")
    end
  end,
}
