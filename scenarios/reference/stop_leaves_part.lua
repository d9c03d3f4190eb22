-- A reader is killed in the middle of a pull, and the file is deleted before it comes back. Arc removes only files
-- under their final names, so the partial download stays on the disk.
return {
  name = "reference-stop-leaves-part",
  about = "In `arc`, a partial file stays on disk forever if its node is killed during the pull and the "
    .. "file is then deleted.",
  params = { bytes = "8MiB" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local reader = c:node("reader-1")
    c.net:link("writer-1", reader, { bandwidth = "10Mbit/s" })
    local path = c:flush{ files = 1, bytes = c.params.bytes }[1]
    c:sleep("2s")
    reader:kill{}
    c:delete(path)
    c.net:heal()
    reader:start{}
    c:sleep("2m")
    for _, name in ipairs(reader:files()) do
      c:check(name:sub(1, #path) ~= path, name .. " remains of a deleted file")
    end
  end,
}
