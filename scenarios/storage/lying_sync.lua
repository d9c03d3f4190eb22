-- A reader's disk reports syncs that it has not done, which no program can detect; then its host loses power. The next
-- process must at least not count a lost file as present: it checks its files at startup, stays unready while any is
-- missing or damaged, and fetches those from peers with working disks.
return {
  name = "storage-lying-sync",
  about = "A reader's disk ignores syncs and loses power. The reader detects every lost file at startup "
    .. "and fetches it before it is ready.",
  phase = 4,
  params = { files = 30 },
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  breaks = { phase2 = "query-complete" },

  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ lie_about_sync = true }
    local paths = c:flush{ files = c.params.files, bytes = "1KiB..200KiB", every = "100ms" }
    c:settle("1m")
    reader:kill{ host = true }
    c:sleep("2s")
    local lost = 0
    for _, path in ipairs(paths) do lost = lost + (reader:has(path) and 0 or 1) end
    c:check(lost > 0, "nothing was lost, so the run proves nothing")
    reader:disk{}
    reader:start{}
    c:wait(function() return reader:ready() end, "5m", "the reader is ready")
    for _, path in ipairs(paths) do c:check(reader:has(path), "the reader is ready without " .. path) end
    c:settle("5m")
  end,
}
