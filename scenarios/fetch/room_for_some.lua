-- Four large files arrive at once on a disk that has room for three, so all four downloads fill it up. Unlike after a
-- broken connection, a download whose write is refused must be discarded, so that the others can finish in its space. A
-- reader that kept all four partial files for resuming would have a full disk and no file.
return {
  name = "fetch-room-for-some",
  about = "Four downloads fill a disk that has room for three. The one that runs out of space is discarded, so the others can finish.",
  cluster = { writers = 1, readers = 1, capacities = { ["reader-1"] = "7MiB" } },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c.net:link(writer, reader, { bandwidth = "2MiB/s" })
    writer:flush{ files = 4, bytes = "2MiB" }
    c:sleep("20s")
    c:check(#reader:files() == 3, "there is room for three files, and the reader has " .. #reader:files())
    reader:resize("1GiB")
    c:settle("10m")
  end,
}
