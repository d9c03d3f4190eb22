-- Two files are rewritten while a new reader walks the manifest: one on its current page, one on a later page. The log
-- announces both. The walk must still visit both paths, but must not request the outdated version on its page, which no
-- node has any more: that pull would fail, and keep the reader unready until the next rescan.
return {
  name = "catchup-rewritten-during-walk",
  about = "Files that are rewritten ahead of the walk are fetched in their new version, and do not delay readiness.",
  phase = 4,
  params = {},
  cluster = { writers = 1, readers = 0, files = { count = 1010, bytes = 512 }, config = { replication_queue_size = 32 } },
  closing = "short",

  run = function(c)
    local writer, files = c:node("writer-1"), c:manifest()
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:status().entries_walked > 0 end, "1m", "no walk began")
    for _, row in ipairs{ 990, 1005 } do writer:rewrite(files[row].path, { bytes = 600 }) end
    c:check(fresh:status().entries_walked < 500, "the walk is far ahead of the rewrites: nothing is shown")
    c:wait(function() return fresh:ready() end, "30s", "the reader is not ready")
    c:check(fresh:holds_all(), "ready, and files are missing")
    c:check(fresh:stats().failed == 0, "a pull failed in a healthy cluster")
  end,
}
