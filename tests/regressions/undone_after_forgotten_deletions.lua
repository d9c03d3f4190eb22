-- A cluster that has forgotten deletions is forced from a log that lacks the last flush. Its writer also has a damaged
-- flush, which the search for undone files must skip.
return {
  name = "undone-after-forgotten-deletions",
  about = "A forced cluster recovers an undone file in spite of forgotten deletions, but not a damaged flush.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer, survivor, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    local expired = writer:flush{ files = 12, bytes = 100 }
    c:settle()
    for _, path in ipairs(expired) do
      c:delete(path)
      c:sleep("1s")
    end
    survivor:kill()
    local undone = writer:flush{ bytes = 100 }[1]
    c:sleep("2s")
    reader:kill()
    local damaged = writer:flush{ bytes = 100 }[1]
    writer:kill{ host = true }
    writer:corrupt(damaged, { kind = "truncate" })
    survivor:start{ force_new_cluster = true }
    for _, node in ipairs{ writer, reader } do
      c:sleep("10s")
      node:start()
    end
    c:sleep("30s")
    c:check(survivor:has(undone), "the undone file is not registered again")
    c:check(#c:manifest() == 1, "the damaged file is registered")
  end,
}
