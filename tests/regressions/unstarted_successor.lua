-- A writer is killed before its file has another copy. A node with a new id takes over its claim,
-- but is scaled in before it starts. The crash has stranded the file, so no guarantee is broken.
return {
  name = "unstarted-successor",
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local set = c:statefulset{ name = "db", volumeClaimTemplates = {},
      nodes = { "reader-1", "reader-2", "reader-3", "writer-1" } }
    local writer = c:node("writer-1")
    c.net:refuse(writer)
    local path = writer:flush()[1]
    c:sleep("1s")
    writer:replace{ volume = "keep", grace = 0, start_delay = "10s" }
    c:sleep("1s")
    set:scale(3)
    for _, reader in ipairs(c:readers()) do c:check(not reader:has(path), "the file has a copy") end
  end,
}
