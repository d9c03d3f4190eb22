-- The pulls of a new reader fail, and during their backoff new files push them out of its short queue. They still
-- belong to catch-up: the reader is not ready until a rescan has fetched them. One of them is lost, and the reader has
-- to detect that as it does for any other file.
return {
  name = "catchup-pushed-out-of-the-queue",
  about = "New files push catch-up pulls out of a full queue. The reader stays unready until those files "
    .. "arrive or are known to be lost.",
  phase = 3,
  cluster = { writers = 1, readers = 0, config = { replication_queue_size = 8 } },
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local writer = c:node("writer-1")
    local owed = writer:flush{ files = 3, bytes = "1KiB" }
    c:settle("1m")
    writer:remove(owed[1])
    writer:disk{ read_error = 1 }
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:status().completed_at ~= 0 end, "1m", "catch-up has finished")
    c:sleep("200ms") -- the first attempts fail
    writer:flush{ files = 20, bytes = "1KiB" }
    c:wait(function() return fresh:status().catchup_dropped == #owed end, "1s", "the dropped pulls are counted")
    writer:disk{}
    c:wait(function() return fresh:ready() end, "10m", "the reader is ready")
    c:check(fresh:has(owed[2]) and fresh:has(owed[3]), "the reader is ready without a file that was dropped from its queue")
    c:check(fresh:status().catchup_failed == 1, "the reader does not report the missing file")
  end,
}
