-- Empty files and files of one byte are flushed among ordinary ones. An empty file has a hash and an ack
-- but no body, so no arriving byte can end the wait for it. Arc refuses an offset of 0 for a size of 0, and
-- so never serves an empty file.
return {
  name = "fetch-zero-and-one-byte",
  about = "Empty files and files of one byte are replicated like any others, and are not fetched again after a restart.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 2 },
  breaks = { arc = "converges" },

  run = function(c)
    local paths = {}
    for _, size in ipairs{ 0, 1, 0, 1, "64KiB", 0, 2 } do paths[#paths + 1] = c:flush{ files = 1, bytes = size }[1] end
    c:sleep("10s")
    for _, reader in ipairs(c:readers()) do
      for _, path in ipairs(paths) do c:check(reader:has(path), reader.id .. " lacks " .. path) end
      c:check(reader:stats().failed == 0, reader.id .. " counts failed pulls")
    end
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:ready() end, "1m", "the new reader is ready despite the empty files")
    c:check(fresh:holds_all(), "the reader is ready without the empty files")
    local before = fresh:stats().body_bytes
    fresh:restart{ down = "1s" }
    c:wait(function() return fresh:ready() end, "1m", "the restarted reader is ready despite the empty files")
    c:check(fresh:stats().body_bytes == before, "files already on disk were fetched again at startup")
  end,
}
