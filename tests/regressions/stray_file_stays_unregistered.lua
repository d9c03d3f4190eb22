-- Another program puts files among the flushes of a writer, and on a reader that later becomes a writer.
return {
  name = "stray-file-stays-unregistered",
  about = "A restart does not register a file that no client wrote.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    for _, node in ipairs{ c:node("writer-2"), c:node("reader-1") } do
      node:put("db/cpu/2026/01/01/00/" .. node.id .. ".parquet", 100)
      node:restart{ config = { role = "writer" } }
      c:sleep("10s")
    end
    c:check(#c:manifest() == 0, "a stray file is registered")
  end,
}
