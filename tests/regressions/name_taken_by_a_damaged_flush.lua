-- Two writers flush the same new name and are killed. One file is damaged, and recovery registers it as it is.
return {
  name = "name-taken-by-a-damaged-flush",
  about = "A recovered flush counts as replaced by any file that another writer has registered under its name.",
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
    c:wait(function() return #c:manifest() == 1 end, "1m", "the damaged file is registered")
    second:start()
    c:sleep("10s")
  end,
}
