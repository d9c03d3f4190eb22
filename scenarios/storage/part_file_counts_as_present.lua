-- A peer sends a complete body with one wrong byte. Arc keeps it as `<path>.part`, finds that file with the right size
-- at its next attempt, and counts the file as present. Nothing exists under the final name, the file is never pulled
-- again, and the reader reports ready.
return {
  name = "storage-part-file-counts-as-present",
  about = "After a corrupt transfer, `arc` counts the partial file as present because its size is right. "
    .. "`current` fetches the file from another peer.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "intact-bytes" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    reader:stop{}
    local paths = c:flush{ files = 1 }
    c:settle("1m")
    c:node("reader-2"):stop{}
    writer:corrupt(paths[1], { kind = "flip" })
    reader:start{}
    c:sleep("30s")
    c:node("reader-2"):start{}
    c:sleep("20m")
    for _, name in ipairs(reader:files()) do
      c:check(not name:find("%.part$"), name .. " is on the disk")
    end
  end,
}
