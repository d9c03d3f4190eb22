-- A reader is killed in the middle of a body, and the file is deleted while it is down. The partial download has
-- no final name, so no listing shows it. It must be removed with the deletion anyway, or disks would fill up with
-- data that can never be requested.
return {
  name = "deleted-while-staged",
  about = "A reader is killed during a pull, and the file is deleted. The reader removes the partial file after its restart.",
  phase = 3,
  params = { bytes = "2MiB" },
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c.net:link(writer, reader, { bandwidth = "1MiB/s" })
    local path = c:flush{ bytes = c.params.bytes }[1]
    c:sleep("1s")
    c:check(not reader:has(path), "the pull is over already")
    reader:kill{ host = false }
    c:delete(path)
    c.net:heal()
    reader:start()
    c:wait(function() return reader:ready() end, "1m", "the reader is ready again")
    c:settle("5m")
  end,
}
