-- The operating system may write fewer bytes than requested, at any write. A program that ignores this leaves holes in
-- its files. Files are pulled and flushed on such disks, and some syncs fail: every published file must be complete,
-- and a failed sync must fail the pull.
return {
  name = "storage-short-writes",
  about = "Writes are short and syncs fail at random. No file with wrong content ever becomes visible.",
  phase = 2,
  params = { short_write = 0.5, sync_error = 0.2 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  limit = "2h",

  run = function(c)
    local reader = c:node("reader-1")
    for _, node in ipairs(c:nodes()) do node:disk{ short_write = c.params.short_write } end
    reader:disk{ sync_error = c.params.sync_error }
    c:flush{ files = 40, bytes = "1KiB..700KiB", every = "100ms" }
    for _ = 1, 20 do
      c:sleep("500ms")
      for _, node in ipairs(c:nodes()) do
        for _, path in ipairs(node:files()) do c:check(node:has(path), node.id .. " has the wrong content in " .. path) end
      end
    end
    for _, node in ipairs(c:nodes()) do node:disk{} end
    c:settle("15m")
  end,
}
