-- A writer was killed with a version that only its on-disk note records. The next process hashes the file to check that
-- this version is still there, and meanwhile the file is rewritten again. The check keeps reading the old bytes, and
-- succeeds. If they were registered, they would replace the newest version, although no disk has them.
return {
  name = "storage-rewritten-while-its-note-is-checked",
  about = "A file is rewritten while a restarted writer verifies an unregistered version of it. The manifest "
    .. "ends up with the newest version.",
  cluster = { writers = 2, readers = 1 },
  storage = { read = "512KiB/s", sync = "1s" },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    c.net:isolate(writer)
    writer:flush{ path = path, bytes = "20MiB" }
    local noted = writer:sha256(path)
    writer:kill{ host = true }
    writer:start{ config = { replication_enabled = false } } -- no pull verifies the newest version
    c:sleep("3s")
    c:go(function() writer:flush{ path = path, bytes = "1KiB" } end)
    c:sleep("5s")
    c:check(writer:sha256(path) == noted, "the flush ended before the memory fault")
    -- When the sync ends, the node has no memory to record which version is on its disk.
    writer:memory{ fail = 1, for_ = "1s" }
    c:sleep("1s")
    local newest = writer:sha256(path)
    c:check(newest ~= noted, "the flush did not end during the memory fault")
    c.net:heal()
    c:sleep("1m")
    c:check(c:manifest()[1].sha256 == newest, "the newest version is not the registered one")
    writer:restart{ config = { replication_enabled = true } }
    c:settle("5m")
  end,
}
