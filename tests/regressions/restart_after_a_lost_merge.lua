-- Peers that have not noticed the loss have no entry for the sources, so they do not deny having them.
---@type replisim.Scenario
return {
  name = "restart-after-a-lost-merge",
  about = "A node becomes ready although a merged file and its sources are gone from every disk.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  expect = { at_most = { lost = "any", never_visible = "any" } },
  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 3, bytes = 100 }
    c:settle()
    local output = assert(c:compact{ inputs = 3 })
    c:sleep("2s")
    for _, node in ipairs(c:nodes()) do node:remove(output) end
    reader:kill()
    reader:start()
    c:wait(function() return reader:ready() end, "30s", "the reader is ready")
  end,
}
