-- A reader removes its damaged copy to make room for the intact one, which is then lost. The reserved room must not
-- keep it from fetching other files.
return {
  name = "room-for-a-lost-file",
  cluster = { writers = 1, readers = 1, capacities = { ["reader-1"] = "150KiB" }, config = { max_staleness = 600 } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = c:flush{ files = 1, bytes = "100KiB" }[1]
    c:settle()
    reader:corrupt(path)
    reader:scrub()
    c:wait(function() return not reader:ready() end, "1m")
    writer:remove(path)
    local later = c:flush{ files = 1, bytes = "1KiB" }[1]
    c:sleep("300ms")
    c.net:isolate(reader)
    c:sleep("20s")
    c.net:heal()
    c:wait(function() return reader:has(later) and reader:ready() end, "2m")
  end,
}
