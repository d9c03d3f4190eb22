-- Recovery registers a file under a hash that no flush had. Then every copy of that version is damaged.
return {
  name = "recovered-file-lost",
  about = "A node may become ready without a recovered file of which its peers have only other bytes.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = "db/cpu/2026/04/11/16/found.parquet"
    writer:kill{ host = false }
    writer:put(path, 1000)
    writer:remove("recovery:clean") -- The folder of an older version has no marker.
    c:sleep(5)
    writer:start()
    c:sleep(10)
    c:check(#c:manifest() == 1, "recovery does not register the file")
    for _, name in ipairs{ "writer-1", "reader-1", "reader-2" } do
      c:node(name):corrupt(path, { kind = "zero" })
    end
    reader:kill()
    reader:replace{ identity = "stable", volume = "lost" }
    c:sleep(20)
    c:check(reader:ready(), "the reader waits for a file that no node has")
  end,
}
