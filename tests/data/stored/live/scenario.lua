-- Uses every function of driver.lua.
return {
  name = "stored-driver",
  about = "A reader gets two files, and removes the one that is deleted.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local reader, paths = c:node("reader-1"), c:flush{ files = 2, bytes = "1KiB" }
    c:settle()
    c:delete(paths[1])
    c:wait(function() return not reader:has(paths[1]) end, "1m", "the reader removes the file")
    c:check(reader:has(paths[2]), "the reader keeps the other file")
  end,
}
