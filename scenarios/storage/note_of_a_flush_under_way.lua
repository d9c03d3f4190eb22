-- A note is written before its file. A writer that has just started goes through the notes on its disk, and drops those
-- whose version is not there. It comes to that late, and meets the note of a new version that it is storing just now. If
-- that went too, a crash would leave the new version without a note, and the next life would fetch the old one over it.
return {
  name = "storage-note-of-a-flush-under-way",
  about = "A new version that is stored while the notes of an earlier process are read survives the next crash.",
  cluster = { writers = 2, readers = 1 },
  storage = { write = "1MiB/s" },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    writer:stop{}
    writer:disk{ list_error = 1 }
    writer:start()
    c:sleep("10s")
    c.net:isolate(writer)
    c:at(c:now() + 1, function() writer:disk{} end)
    writer:flush{ path = path, bytes = "5MiB" }
    local newest = writer:sha256(path)
    writer:kill{ host = true }
    c.net:heal()
    writer:start()
    c:settle("2m")
    for _, node in ipairs(c:nodes{}) do
      c:check(node:sha256(path) == newest, node.id .. " has not what was written last")
    end
  end,
}
