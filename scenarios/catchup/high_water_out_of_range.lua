-- The high-water mark of catch-up is a fraction of the queue size. Taken literally, a mark of 0 would pause the walk
-- forever, and one above 1 would never pause it. A value that is out of range is replaced by the default.
local marks = { 0, -1, 1, 7, 0 / 0, 0.001 }

return {
  name = "catchup-high-water-out-of-range",
  about = "The queue's high-water mark is set to extreme and invalid values. Catch-up still finishes without overflowing the queue.",
  params = { files = 30, queue = 5 },
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    c:flush{ files = c.params.files, bytes = "1KiB" }
    c:settle("1m")
    for _, mark in ipairs(marks) do
      local reader = c:add{
        config = { replication_queue_size = c.params.queue, replication_catchup_queue_high_water = mark },
      }
      c:wait(function() return reader:ready() end, "1m", "catch-up finishes with a high-water mark of " .. mark)
      local status = reader:status()
      c:check(status.enqueued + status.skipped_local == status.entries_walked,
              "catch-up overran the queue with a mark of " .. mark)
    end
  end,
}
