-- Arc cannot fetch an empty file, and leaves an empty partial file behind. Its name is that of another empty file, which
-- the reader thus holds without having pulled it. The simulator must count that copy when both nodes remove theirs.
return {
  name = "partial-file-is-a-committed-file",
  about = "The count of copies includes one that appeared as the partial file of another path.",
  cluster = { writers = 1, readers = 1, release = "arc" },
  expect = { accept = { "arc" }, at_most = { never_visible = 1 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    for _, path in ipairs{ "db/x.parquet.part", "db/x.parquet" } do
      writer:flush{ path = path, bytes = 0 }
      c:sleep("5s")
    end
    c:check(reader:has("db/x.parquet.part"), "the reader has no partial file")
    c:delete("db/x.parquet.part")
    c:sleep("5s")
    c:check(not reader:has("db/x.parquet.part"), "the reader keeps the deleted file")
  end,
}
