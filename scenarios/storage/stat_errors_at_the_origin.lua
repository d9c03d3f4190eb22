-- The only holder of some files cannot check whether it has them, just when a reader starts and requests them. A disk
-- error is not the same as "not found": the reader must keep waiting, and not become ready without the files.
return {
  name = "storage-stat-errors-at-the-origin",
  about = "The only holder of some files has disk errors. A starting reader waits for those files instead of treating them as lost.",
  phase = 3,
  cluster = { writers = 1, readers = 1, voters = 1 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    reader:stop()
    writer:flush{ files = 3, bytes = "4KiB" }
    c:wait(function() return #c:manifest() == 3 end, "10s", "the files are registered")
    writer:disk{ stat_error = 1, read_error = 1 } -- `current` finds out by opening a file
    reader:start()
    c:sleep("90s")
    c:check(not reader:ready(), "the reader is ready without the files")
    writer:disk{}
    c:settle("5m")
  end,
}
