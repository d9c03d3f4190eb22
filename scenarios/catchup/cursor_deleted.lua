-- A reader with a short queue walks the manifest in pages of 1,000. While it works on the first page, the last file of
-- that page is deleted. The next page must start with the following file, although its cursor no longer exists.
return {
  name = "catchup-cursor-deleted",
  about = "The last file of a manifest page is deleted during catch-up. The next page starts at the following file, so none is skipped.",
  cluster = { writers = 1, readers = 1, files = { count = 1010, bytes = 16 }, config = { replication_queue_size = 8 } },
  closing = "short",

  run = function(c)
    local cursor = c:manifest()[1000].path
    c:truncate_log() -- the files come by a snapshot, and not by the log
    local reader = c:add{ role = "reader" }
    reader:disk{ slow = "5ms" }
    c:wait(function() return reader:status().entries_walked > 0 end, "2m", "catch-up has begun")
    c:delete(cursor)
    c:check(reader:status().entries_walked < 1000, "the first page was finished too soon, so the run proves nothing")
    c:wait(function() return reader:ready() end, "5m", "the reader is ready")
    c:check(reader:holds_all(), "the reader is ready, but a file is missing")
  end,
}
