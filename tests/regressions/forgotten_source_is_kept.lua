-- A reader applies a merge and enough later deletions to forget it, all within the grace period of the sources. Its
-- copies of them are the last ones of their rows.
return {
  name = "regression-forgotten-source-is-kept",
  about = "A node keeps the sources of a lost merged file although the manifest has forgotten the merge.",
  cluster = { writers = 2, readers = 1, compactors = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  expect = { lost = 2 },
  run = function(c)
    local reader = c:node("reader-1")
    local sources = c:flush{ files = 2, bytes = 1000 }
    c:settle()
    c.net:isolate(reader)
    local output = c:compact{ inputs = 2 }
    c:sleep("2s")
    for _, node in ipairs(c:nodes()) do
      if node ~= reader then
        if node:has(output) then node:remove(output) end
        node:kill{ host = false }
        node:start()
      end
    end
    c:wait(function() return c:leader() end, "1m")
    for _, path in ipairs(c:flush{ files = 8, bytes = 1000 }) do c:delete(path) end
    c.net:heal()
    c:sleep("20s")
    c:check(reader:has(sources[1]) and reader:has(sources[2]), "the reader has removed a source")
  end,
}
