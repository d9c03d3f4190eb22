-- Only a node of Arc applies an invalid registration, which has the hash of an empty file. It replays that entry after
-- a writer has flushed an empty file under the same name, and before that flush is registered.
return {
  name = "invalid-entry-replayed-after-a-flush",
  about = "An entry from before a flush does not count as its registration.",
  cluster = { writers = 1, readers = 1, releases = { ["reader-1"] = "arc" } },
  closing = "short",
  expect = { judge = "current", at_most = { never_visible = 1 } },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = "db/cpu/2026/01/01/00/a.parquet"
    c:settle()
    writer:propose{ type = "RegisterFile", path = path, size_bytes = -1 }
    writer:flush{ bytes = 100 }
    c:sleep("1s")
    reader:kill()
    writer:flush{ path = path, bytes = 0 }
    reader:start()
    c:sleep("10s")
    c:check(#c:manifest() == 2, "the empty file is not registered")
  end,
}
