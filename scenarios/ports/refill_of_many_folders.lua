-- A reader refills an empty volume. Files of different folders, whose names have the same length, arrive together.
return {
  name = "ports-refill-of-many-folders",
  about = "A reader refills an empty volume with files of many measurements at once. Each file is stored in the right folder.",
  cluster = { writers = 1, readers = 2, config = { replication_pull_workers = 16 } },
  closing = "short",

  run = function(c)
    for number = 10, 69 do c:flush{ measurement = "m" .. number, bytes = 100 } end
    c:settle("30s")
    c:node("reader-1"):replace{ identity = "stable", volume = "lost" }
    c:wait(function() return not c:node("reader-1"):holds_all() end, "30s", "the volume is lost")
    c:wait(function() return c:node("reader-1"):holds_all() end, "30s", "the reader refills")
  end,
}
