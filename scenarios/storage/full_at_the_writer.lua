-- The writer's disk is full, so a flush fails and returns fewer paths than requested. A file that was not stored must
-- never be registered: an entry that no node can serve would make every query incomplete forever. Once there is space
-- again, the writer works normally.
return {
  name = "storage-full-at-the-writer",
  about = "A flush fails because the writer's disk is full. Only the files that were stored "
    .. "are registered.",
  phase = 1,
  params = { files = 20 },
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local writer = c:node("writer-1")
    local before = c:flush{ files = 5 }
    writer:disk{ free = "300KiB" }
    local stored = writer:flush{ files = c.params.files, bytes = "64KiB" }
    c:check(#stored < c.params.files, "the disk was never full, so the run proves nothing")
    c:sleep("2m")
    c:check(#c:manifest() == #before + #stored, "the manifest has " .. #c:manifest() .. " entries, but the number of stored files is "
      .. #before + #stored)
    for _, path in ipairs(stored) do
      for _, node in ipairs(c:nodes()) do c:check(node:has(path), node.id .. " lacks a file that was stored: " .. path) end
    end
    writer:disk{}
    c:check(#c:flush{ files = 5 } == 5, "with space again, a flush fails")
    c:settle("1m")
  end,
}
