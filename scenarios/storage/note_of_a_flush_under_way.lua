-- A writer stores a note before each file that it has yet to register. After a start it drops the notes whose version
-- is not on disk. Here it does so late, and finds the note of a version that it is storing just now. If it dropped that
-- too, then after a crash the next process would overwrite the new version with the old one.
return {
  name = "storage-note-of-a-flush-under-way",
  about = "A writer stores a new version while it reads the notes of its previous process, and then crashes. The new version survives.",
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
      c:check(node:sha256(path) == newest, node.id .. " lacks the newest version")
    end
  end,
}
