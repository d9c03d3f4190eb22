-- Two writers flush the same new name and are killed. One file is damaged, and its writer returns first.
return {
  name = "name-taken-by-a-damaged-flush",
  about = "A damaged flush does not take the name of another writer's intact one.",
  cluster = { writers = 3, readers = 2, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local first, second = c:node("writer-2"), c:node("writer-3")
    local path = "db/cpu/2026/04/11/16/shared.parquet"
    for size, writer in ipairs{ first, second } do
      c.net:isolate(writer, { for_ = "1s" })
      writer:flush{ path = path, bytes = 100 + size }
      writer:kill{ host = false }
    end
    first:corrupt(path)
    c:sleep("1s")
    first:start()
    c:sleep("10s")
    second:start()
    c:sleep("10s")
    c:check(#c:manifest() == 1 and c:manifest()[1].size_bytes == 102, "the intact file is not registered")
  end,
}
