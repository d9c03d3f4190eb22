-- The origin's copy of a file has grown without its knowledge. Arc announces the size
-- from the manifest and then sends the whole local file, however long it is, until the
-- other side closes the connection.
return {
  name = "reference-whole-object-served",
  about = "In Arc, a server whose copy has grown sends more bytes than it announced. `current` sends only "
    .. "the announced size.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["phase2.."] = "exact-stream" },
  source = "Stays in 27.01: coordinator.go, handleFetchFile, copies the file to its end.",

  run = function(c)
    local writer = c:node("writer-1")
    local path = c:flush{ files = 1, bytes = "64KiB" }[1]
    c:settle("1m")
    writer:remove(path)
    writer:put(path, "256KiB")
    local fresh = c:add{ role = "reader" }
    c:sleep("1m")
    c:sometimes("intact-copy-found", fresh:has(path))
  end,
}
