-- A file is deleted from the manifest. Before phase 4, nodes only log a message and keep their copies: the disk fills
-- up, and anything that reads the folder sees deleted rows.
return {
  name = "reference-deletes-only-logged",
  about = "In `phase2` and `phase3`, deleted files stay on every disk, so retention frees no space.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { phase2 = "no-resurrection", phase3 = "no-resurrection" },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    c:delete(paths[2])
    c:sleep("1m")
    for _, path in ipairs(reader:files()) do
      c:check(path ~= paths[2], "the deleted file is still on the reader's disk")
    end
  end,
}
