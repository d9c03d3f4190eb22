-- Each file fits into a send buffer, and three readers have asked for the same four files when the
-- stop begins. The link can carry eleven files until the deadline.
return {
  name = "regression-handover-on-a-thin-link",
  about = "A stopping node on a thin link saves most of what the link can carry.",
  cluster = { writers = 1, readers = 3, leader = "reader-1" },
  network = { bandwidth = "100kB/s" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local paths = writer:flush{ files = 12, bytes = "500kB" }
    c:sleep("2s")
    writer:stop{ grace = "60s" }
    local saved = 0
    for _, path in ipairs(paths) do
      local is_saved = false
      for _, reader in ipairs(c:readers()) do is_saved = is_saved or reader:has(path) end
      if is_saved then saved = saved + 1 end
    end
    c:check(saved >= 7, ("only %d files were saved"):format(saved))
    writer:start()
  end,
}
