-- Two files are rewritten while a new reader walks the manifest: one on its current page, one on a later page. The log
-- announces both. The walk must still visit both paths, but must not request the outdated version on its page, which no
-- node has any more: that pull would fail, and keep the reader unready until the next rescan.
return {
  name = "catchup-rewritten-during-walk",
  about = "Files are rewritten before catch-up reaches them. The reader fetches the new versions, and no pull fails.",
  phase = 4,
  params = {},
  cluster = { writers = 1, readers = 0, files = { count = 1010, bytes = 512 }, config = { replication_queue_size = 32 } },
  closing = "short",

  run = function(c)
    local writer, files = c:node("writer-1"), c:manifest()
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:status().entries_walked > 0 end, "1m", "catch-up has begun")
    for _, row in ipairs{ 990, 1005 } do writer:rewrite(files[row].path, { bytes = 600 }) end
    c:check(fresh:status().entries_walked < 500, "the walk is far ahead of the rewrites, so the run proves nothing")
    c:wait(function() return fresh:ready() end, "30s", "the reader is ready")
    c:check(fresh:holds_all(), "the reader is ready, but files are missing")
    c:check(fresh:stats().failed == 0, "a pull failed in a healthy cluster")
  end,
}
