-- A writer cannot read its previous process's notes of unregistered files until its own stop is nearly over. The next
-- process then finds notes for two versions of the same file, and must register the one that is on the disk. Several
-- files are used, since notes are read in the order of their hashes.
return {
  name = "storage-list-read-while-stopping",
  about = "Two successive processes of a writer leave unregistered versions of the same files. The next "
    .. "process registers the later versions.",
  params = { drained = "2.1s" }, -- a little more than a stop waits for registrations
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local paths = {}
    for number = 1, 10 do paths[number] = "db/cpu/2026/04/11/16/twice-" .. number .. ".parquet" end
    for _, path in ipairs(paths) do writer:flush{ path = path, bytes = "10KiB" } end -- only a known path gets notes
    c:settle("1m")
    for _, reader in ipairs(c:readers()) do reader:kill{} end
    c:sleep("3s")
    for _, path in ipairs(paths) do writer:flush{ path = path, bytes = "32KiB" } end
    writer:stop{ grace = "30s" }
    writer:disk{ read_error = 1 }
    writer:start()
    c:sleep("3s")
    for _, path in ipairs(paths) do writer:flush{ path = path, bytes = "16KiB" } end
    c:sleep("1s")
    c:go(function() writer:stop{ grace = "30s" } end)
    c:sleep(c.params.drained)
    writer:disk{ read_error = false }
    c:wait(function() return not writer:up() end, "1m", "the writer has stopped")
    for _, reader in ipairs(c:readers()) do reader:start() end
    writer:start()
    c:settle("5m")
    for _, path in ipairs(paths) do
      c:check(c:node("reader-1"):sha256(path) == writer:sha256(path), "the later version of " .. path .. " did not arrive")
    end
  end,
}
