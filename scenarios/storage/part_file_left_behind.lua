-- A reader dies during a transfer, and the file is deleted before it is requested again.
-- Arc's partial download stays on the disk forever as a visible `<path>.part`: neither the
-- deletion nor a restart removes it.
return {
  name = "storage-part-file-left-behind",
  about = "In `arc`, an interrupted pull leaves a visible partial file forever. `current` hides partial "
    .. "files and removes them.",
  params = { bytes = "8MiB" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "atomic-publish" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c.net:link("all", reader, { bandwidth = "4Mbit/s" })
    local path = writer:flush{ files = 1, bytes = c.params.bytes }[1]
    c:sleep("1s")
    reader:kill{} -- a graceful stop would wait for the body
    c:sleep("1s")
    reader:start{}
    c:delete(path)
    c:sleep("2m")
    c:check(not reader:has(path), "the deleted file is back")
    c:check(#reader:files() == 0, reader:files()[1] or "")
  end,
}
