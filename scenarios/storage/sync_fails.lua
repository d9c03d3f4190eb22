-- Syncs fail at random on a writer and on a reader, and then both hosts lose power. A file whose sync
-- failed does not count as stored, whatever was written: its flush fails, or its download is retried.
-- Every confirmed file must survive.
return {
  name = "storage-sync-fails",
  about = "Syncs fail at random, and then the hosts lose power. Every flush and download that was reported as successful survives.",
  phase = 3,
  params = { files = 12, chance = 0.4 },
  cluster = { writers = 2, readers = 3 },

  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    local confirmed = {}
    writer:disk{ sync_error = c.params.chance }
    reader:disk{ sync_error = c.params.chance }
    for _ = 1, c.params.files do confirmed[#confirmed + 1] = writer:flush{ bytes = "4KiB" }[1] end
    c:sleep("5s")
    local held = reader:files()
    for _, n in ipairs{ writer, reader } do n:kill{ host = true } end
    for _, path in ipairs(confirmed) do c:check(writer:has(path), "the writer has lost " .. path) end
    for _, path in ipairs(held) do c:check(reader:has(path), "the reader has lost " .. path) end
    for _, n in ipairs{ writer, reader } do
      n:disk{}
      n:start()
    end
    c:settle("3m")
  end,
}
