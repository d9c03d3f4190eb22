-- ClickHouse #116490 and its like. A file is written without a sync. The power goes; the name and
-- the inode reached the disk and the data did not, and after the restart there is a file of zero bytes
-- under the right name. A missing file would have been noticed; an empty one counted, and acknowledged rows
-- were gone.
--
-- Here: a reader's host loses power five times under steady ingest, each time in the middle of a file, on a disk
-- that leaves torn writes. After each start, the reader may be ready only when every file is intact; the
-- presence of a name is not enough.
return {
  name = "incident-power-cut-leaves-a-name",
  about = "A reader loses power repeatedly in the middle of downloads. After each start it is ready only when every file is intact.",
  params = { cuts = 5, bytes = "256KiB" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { phase3 = "intact-bytes" },

  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ torn = 0.9 }
    c.net:link(reader, "all", { bandwidth = "10Mbit/s" })
    local is_over = false
    c:go(function()
      while not is_over do
        c:flush{ files = 1, bytes = c.params.bytes }
        c:sleep("300ms")
      end
    end)
    for _ = 1, c.params.cuts do
      c:sleep("7s..13s")
      c:wait(function() return reader:stats().inflight_count > 0 end, "1m", "the reader is downloading a file")
      reader:kill{ host = true }
      c:sleep("5s")
      reader:start{}
      c:wait(function() return reader:ready() end, "5m", "the reader is ready again")
    end
    is_over = true
    c:settle("5m")
  end,
}
