-- Catch-up walks the manifest page by page, and waits when the queue is full. Meanwhile a whole page of files is
-- deleted. Arc treats an empty page as the end, although that page has a cursor for the next one: the remaining files
-- are never visited, and the walk is reported as complete.
return {
  name = "reference-empty-page",
  about = "In `arc`, catch-up ends early at a manifest page whose files were all deleted, and skips the "
    .. "remaining files.",
  params = { files = 25 }, -- Arc would begin its walk before it has applied a much longer log.
  cluster = { writers = 2, readers = 1, voters = 1, limits = { page_size = 10 },
              config = { replication_queue_size = 2, replication_pull_workers = 1 } },
  closing = "short",
  breaks = { arc = "walk-complete" },

  run = function(c)
    local leader, origin = c:node("writer-1"), c:node("writer-2")
    local paths = origin:flush{ files = c.params.files, bytes = 16 }
    c:sleep("1m")
    table.sort(paths)
    leader:kill{}
    for _, path in ipairs(leader:files()) do leader:remove(path) end
    c:sleep("1s")
    c.net:link(leader, "all", { latency = "20ms" })
    leader:start{}
    c:wait(function() return c:leader() ~= nil and leader:status().entries_walked > 0 end, "1m", "the walk has begun")
    for index = 11, 20 do c:delete(paths[index]) end
    c:sleep("5m")
  end,
}
