-- A writer rewrites files while there is no leader, and stops. The next process cannot read the notes of these
-- rewrites, rewrites most of the files again, and crashes. The old notes now name content that no longer exists. If
-- that were registered, every new reader would wait for it forever.
return {
  name = "storage-older-list-after-a-crash",
  about = "A writer has notes of unregistered versions that it has since overwritten. After a crash it "
    .. "registers only the versions on its disk.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local kept = "db/cpu/2026/04/11/16/kept.parquet"
    local paths = c:flush{ files = 10, bytes = "10KiB" }
    c:settle("1m")
    for _, reader in ipairs(c:readers()) do reader:kill{} end
    c:sleep("3s")
    for _, path in ipairs(paths) do writer:flush{ path = path, bytes = "32KiB" } end
    writer:flush{ path = kept, bytes = "32KiB" }
    writer:stop{ grace = "30s" }
    writer:disk{ read_error = 1 }
    writer:start()
    c:sleep("3s")
    for _, path in ipairs(paths) do writer:flush{ path = path, bytes = "16KiB" } end
    c:sleep("3s")
    writer:kill{}
    writer:disk{}
    for _, reader in ipairs(c:readers()) do reader:start() end
    writer:start()
    c:sleep("1m")
    c:add{ role = "reader", id = "fresh" }
    c:settle("5m")
    for _, entry in ipairs(c:manifest()) do
      c:check(writer:sha256(entry.path) == entry.sha256, entry.path .. " is registered, and its bytes are gone")
    end
    c:check(c:node("fresh"):has(kept), "the file that was not overwritten is not registered")
  end,
}
