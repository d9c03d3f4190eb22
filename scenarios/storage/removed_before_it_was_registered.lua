-- Both other voters are down, so a writer's flushes wait for registration. Meanwhile a manual clean-up removes
-- one of these files. If it were registered anyway, no node would have it: every query would be incomplete, and
-- each new reader would wait for it.
return {
  name = "storage-removed-before-it-was-registered",
  about = "A file is removed from its writer's disk while it waits to be registered. It is never registered.",
  params = { waits = "20s" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },
  expect = { lost = 1 },

  run = function(c)
    local writer, readers = c:node("writer-1"), c:readers()
    for _, reader in ipairs(readers) do reader:kill{} end
    c:sleep("5s")
    local paths = writer:flush{ files = 3, bytes = "24KiB" }
    c:sleep(c.params.waits)
    writer:remove(paths[2])
    for _, reader in ipairs(readers) do reader:start() end
    c:sleep("30s")
    local fresh = c:add{ role = "reader", id = "fresh" }
    c:settle("2m")
    for _, entry in ipairs(c:manifest()) do
      c:check(entry.path ~= paths[2], "a file is registered that nobody has")
    end
    c:check(fresh:has(paths[1]) and fresh:has(paths[3]), "the other files are not registered")
  end,
}
