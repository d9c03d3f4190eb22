-- A reader with a full volume removes a file to make room for its new version, and is then cut off.
-- That version is merged, and so is the result. One Raft snapshot reports both merges, so the file
-- that has the missing rows is not the direct successor of the file that the reader removed.
return {
  name = "two-merges-in-one-snapshot",
  about = "A node that has removed rows to make room stays unready through a chain of merges.",
  params = { merges = 2 },
  cluster = { writers = 1, compactors = 1, readers = 1,
    config = { raft_snapshot_interval = 1, raft_snapshot_threshold = 2 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local file = writer:flush{ bytes = "600KiB" }[1]
    c:settle("1m")
    reader:resize("1MiB")
    c.net:link(reader, "all", { bandwidth = "1Mbit/s" })
    writer:rewrite(file, { bytes = "600KiB" })
    c:wait(function() return #reader:files() == 0 end, "2m", "the reader has made room")

    c.net:isolate(reader, { for_ = "30s" })
    for _ = 1, c.params.merges do
      writer:flush{ files = 4, bytes = "1KiB" }
      c:sleep("2s")
      c:compact{ inputs = 5 }
      c:sleep("3s")
    end
    reader:resize("1GiB")
    c:sleep("1m")
  end,
}
