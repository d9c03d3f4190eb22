-- A reader restarts and checks its files one by one on a slow disk. Meanwhile retention deletes them all. The walk
-- still holds its old page of the manifest, but must skip deleted entries: a file must not be reported as present
-- while its copy is being removed.
return {
  name = "deleted-under-a-check",
  about = "Files are deleted while a restarted reader verifies them on a slow disk. It does not report a file as present while removing it.",
  phase = 3,
  params = { files = 40, slow = "20ms" },
  cluster = {
    writers = 1, readers = 2,
    config = { replication_queue_size = 4, replication_pull_workers = 1 },
  },

  run = function(c)
    local paths = c:flush{ files = c.params.files, bytes = "10KiB" }
    c:settle("5m")
    local reader = c:node("reader-1")
    reader:disk{ slow = c.params.slow }
    reader:restart{ down = "1s" }
    c:wait(function()
      local status = reader:status()
      return status and status.enqueued > 0
    end, "1m", "catch-up has begun")
    for _, path in ipairs(paths) do
      c:go(function() c:delete(path) end)
    end
    c:sleep("5s")
    reader:disk{}
    c:wait(function() return reader:ready() end, "1m", "the reader is ready")
    c:settle("5m")
  end,
}
