-- The writer sends three seconds' worth of each answer at full speed, and then stalls. So each sample finds it fast.
return {
  name = "burst-outlasts-a-sample",
  about = "A download does not return to a peer whose last fetch has stalled beyond the end of a sample.",
  cluster = { writers = 1, readers = 1, files = { count = 1, bytes = "4MiB" } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    writer:hostile{ kind = "stall", after_bytes = "300KiB" }
    c:sleep("15s")
    local reader = c:add{ role = "reader" }
    c.net:link(reader, writer, { bandwidth = "100KiB/s" })
    c.net:link(reader, "reader-1", { bandwidth = "20KiB/s" })
    c:wait(function() return reader:holds_all() end, "6m", "the reader has the file")
  end,
}
