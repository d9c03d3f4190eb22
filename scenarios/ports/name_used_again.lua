-- The only file of a partition is deleted, which removes its folder. Then the same path is flushed and deleted again.
local PATH = "db/cpu/2026/01/01/00/a.parquet"

return {
  name = "ports-name-used-again",
  about = "A path can be flushed and deleted a second time after its folder was removed.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    for _ = 1, 2 do
      c:flush{ path = PATH }
      c:wait(function() return reader:has(PATH) end, "10s", "the reader gets the file")
      c:go(function() c:delete(PATH) end)
      c:wait(function() return #reader:files() == 0 end, "10s", "the reader removes the file")
      c:sleep("2s")
    end
  end,
}
