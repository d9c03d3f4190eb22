-- Every node has a copy of the file, but no copy is durable.
return {
  name = "limit-ignored-syncs",
  about = "A power failure loses a replicated file if the disks ignore syncs.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    for _, node in ipairs(c:nodes()) do node:disk{ lie_about_sync = true, lose_unsynced = true } end
    c:flush{ bytes = 100 }
    c:settle()
    for _, node in ipairs(c:nodes()) do node:kill{ host = true } end
    for _, node in ipairs(c:nodes()) do node:start() end
  end,
}
