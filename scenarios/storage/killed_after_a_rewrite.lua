-- Deleting rows rewrites files. A writer has overwritten one file with a new version, and has written another under a
-- recently deleted name, when it is killed. The manifest still lists the old version of the first, and remembers the
-- deletion of the second; it knows nothing of the newer data on this disk. A node that simply followed the manifest
-- would bring the deleted rows back, and remove the new ones.
return {
  name = "storage-killed-after-a-rewrite",
  about = "A writer is killed with new versions of files that it has not registered. It registers them after its restart.",
  params = { down = "90s" },
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { arc = "intact-bytes" },

  run = function(c)
    local writer = c:node("writer-2")
    local over, again = "db/cpu/2026/04/11/15/over.parquet", "db/cpu/2026/04/11/15/again.parquet"
    writer:flush{ path = over, bytes = "40KiB" }
    writer:flush{ path = again, bytes = "40KiB" }
    c:settle("1m")
    c:delete(again)
    c:sleep("5m")
    c.net:isolate(writer)
    writer:rewrite(over, { bytes = "12KiB" })
    writer:flush{ path = again, bytes = "12KiB" }
    local new = { [over] = writer:sha256(over), [again] = writer:sha256(again) }
    c:sleep("10ms") -- A message that is still on its way would arrive after the heal.
    writer:kill{ host = false }
    c.net:heal()
    c:sleep(c.params.down)
    writer:start()
    c:settle("2m")
    for _, path in ipairs{ over, again } do
      for _, node in ipairs(c:nodes{}) do
        c:check(node:sha256(path) == new[path], node.id .. " lacks the newest version of " .. path)
      end
    end
  end,
}
