-- A reader is killed in the middle of a large body, and the file is rewritten while it is down. The old version is
-- never requested again, so its partial download is never resumed. If such leftovers stayed, a few would fill the disk,
-- and every download of the next large file would fail.
return {
  name = "half-written-by-a-former-life",
  about = "A reader is killed during a pull, and the file is rewritten. After the restart, the obsolete partial file takes up no space.",
  phase = 3,
  params = { bytes = "5MB" },
  cluster = { writers = 1, readers = 1 },
  storage = { capacity = "7MB" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c.net:link(writer, reader, { bandwidth = "3Mbit/s" })
    local path = writer:flush{ bytes = c.params.bytes }[1]
    c:sleep("10s")
    c:check(not reader:has(path), "the pull is over already")
    reader:kill{ host = false }
    writer:rewrite(path, { bytes = 1000 })
    c:sleep("5s")
    c.net:heal()
    reader:start()
    c:settle("5m")
    local next = writer:flush{ bytes = c.params.bytes }[1]
    c:settle("5m")
    c:check(reader:has(next), "there is no room for the next file")
  end,
}
