-- A node that runs with `enabled = false` opens no port (behaviour.md 13.1), so it cannot hand over its last copy.
return {
  name = "standalone-node-stops-with-last-copy",
  about = "A standalone node is not expected to hand over its files.",
  cluster = { writers = 1, readers = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = c:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    reader:restart{ config = { enabled = false } }
    writer:remove(path)
    c:sleep("1s")
    reader:stop()
    reader:start{ config = { enabled = true } }
  end,
}
