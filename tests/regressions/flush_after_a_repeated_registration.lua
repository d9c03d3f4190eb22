-- A deleted file is registered once more without a flush, as happens when its deletion is forgotten. A client then
-- flushes the same bytes.
return {
  name = "flush-after-a-repeated-registration",
  about = "A client may flush the bytes of a deleted file again, however often that was registered.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local path = c:flush{ bytes = 0 }[1]
    c:settle()
    local sha256 = c:manifest()[1].sha256
    c:delete(path)
    c:node("writer-1"):propose{ type = "RegisterFile", path = path, sha256 = sha256, size_bytes = 0 }
    c:delete(path)
    c:flush{ path = path, bytes = 0 }
    c:settle()
  end,
}
