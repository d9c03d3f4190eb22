-- The first files are damaged on the stopping node, which does not know it, and gone on its peer. They fill every
-- question, yet the peer must also be asked about the last file, whose copy is damaged there.
return {
  name = "lost-files-fill-a-handover",
  about = "Files that no peer can fetch do not keep the others from being verified.",
  cluster = { writers = 1, readers = 1, limits = { handover_files = 2 } },
  closing = "short",
  expect = { lost = 3 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local paths = writer:flush{ files = 8, bytes = "1KiB" }
    c:settle("1m")
    table.sort(paths)
    for index = 1, 3 do
      writer:corrupt(paths[index])
      reader:remove(paths[index])
    end
    reader:corrupt(paths[8])
    writer:stop()
    c:check(reader:has(paths[8]), "the reader has not repaired the last file")
    writer:start()
  end,
}
