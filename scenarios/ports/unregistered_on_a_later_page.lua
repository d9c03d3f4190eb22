-- A killed writer has left a file that it never registered. The next process finds the file by listing the disk, and
-- has to read more than one page of 1,000 names for that.
return {
  name = "ports-unregistered-on-a-later-page",
  about = "A killed writer has an unregistered file on the second page of its disk listing. It finds and registers the file.",
  cluster = { writers = 1, readers = 1, files = { count = 1050, bytes = 100 } },
  closing = "short",

  run = function(c)
    local writer, entries = c:node("writer-1"), c:manifest()
    local path = entries[#entries].path:gsub("[^/]*$", "zzz.parquet", 1)
    writer:kill()
    writer:put(path, 100)
    writer:remove("recovery:clean") -- The folder of an older version has no marker.
    writer:start()
    c:wait(function() return #c:manifest() > #entries end, "30s", "the file is registered")
  end,
}
