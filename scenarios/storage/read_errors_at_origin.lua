-- The origin's disk fails half of all reads, and later all of them. The origin must not send wrong bytes instead, nor a
-- short body that looks complete; readers fetch from each other. A file that only the origin has is missing while the
-- fault lasts, and arrives when the disk has recovered.
return {
  name = "storage-read-errors-at-origin",
  about = "The origin's disk fails to read files. It sends no wrong data, and readers fetch from other peers.",
  phase = 3,
  params = { files = 20, read_error = 0.5 },
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  limit = "2h",

  run = function(c)
    local writer = c:node("writer-1")
    c:flush{ files = c.params.files, bytes = "100KiB..600KiB" }
    c:settle("1m")
    writer:disk{ read_error = c.params.read_error }
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:ready() end, "5m", "the new reader is ready")
    c:check(fresh:holds_all(), "the reader is ready, but files are missing")
    c:check(fresh:stats().checksum_mismatch == 0, "wrong bytes were served in place of unreadable ones")

    -- The disk fails for good after the origin has opened a file and announced its size.
    writer:disk{}
    c:settle("12m")
    local begun
    c:go(function()
      local _, path = c:wait_event("serve-begin", { node = writer })
      begun = path
      writer:disk{ read_error = 1 }
    end)
    local large = c:flush{ bytes = "1MiB" }[1]
    c:wait(function() return begun ~= nil end, "1m", "the origin begins to send a file")
    c:check(begun == large, "the disk fails during the transfer of the new file")
    local only = c:flush{ files = 3, bytes = "100KiB" }
    table.insert(only, large)
    c:sleep("30s")
    for _, path in ipairs(only) do
      c:check(not fresh:has(path), "a file came from a disk that cannot be read")
      c:check(fresh:sha256(path) == nil, "something is visible under " .. path)
    end
    writer:disk{}
    c:wait(function() return fresh:holds_all() end, "12m", "the remaining files arrive once the disk has recovered")
    c:settle("5m")
  end,
}
