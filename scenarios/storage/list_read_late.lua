-- Without a majority, a writer wrote one file under a deleted name and one over a registered file, and was stopped.
-- Only its on-disk notes of unregistered files record that. The next process cannot read the disk for some seconds.
-- Meanwhile it must not follow the log and remove the first file, or fetch the old version of the second.
return {
  name = "storage-list-read-late",
  about = "A restarted writer cannot read its notes of unregistered files for a while. Meanwhile it neither "
    .. "removes nor overwrites those files.",
  params = { unreadable = "10s" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local again, over = "db/cpu/2026/04/11/16/again.parquet", "db/cpu/2026/04/11/16/over.parquet"
    writer:flush{ path = again, bytes = "64KiB" }
    writer:flush{ path = over, bytes = "64KiB" }
    c:settle("1m")
    c:delete(again)
    c:settle("1m")
    c:sleep("3s")
    for _, reader in ipairs(c:readers()) do reader:kill{} end
    c:sleep("3s")
    writer:flush{ path = again, bytes = "32KiB" }
    writer:rewrite(over, { bytes = "32KiB" })
    local new = { [again] = writer:sha256(again), [over] = writer:sha256(over) }
    writer:stop{ grace = "30s" }
    for _, reader in ipairs(c:readers()) do reader:start() end
    writer:disk{ read_error = 1 }
    writer:start()
    c:sleep(c.params.unreadable)
    writer:disk{ read_error = false }
    c:settle("5m")
    for _, path in ipairs{ again, over } do
      for _, node in ipairs(c:nodes{}) do
        c:check(node:sha256(path) == new[path], node.id .. " lacks the newest version of " .. path)
      end
    end
  end,
}
