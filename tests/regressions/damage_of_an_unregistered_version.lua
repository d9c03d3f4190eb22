-- A check of the registered version compares only sizes, so it says nothing about the damaged newer version.
return {
  name = "damage-of-an-unregistered-version",
  about = "Damage stays exempt while a node only looks for another version of the file.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = { lost = 2 },
  run = function(c)
    local writer, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    c.net:link(writer, "all", { latency = "100ms" })
    writer:flush{ path = path, bytes = 100 }
    c:sleep("50ms")
    writer:flush{ path = path, bytes = 200 }
    writer:corrupt(path)
    c:sleep("5s")
  end,
}
