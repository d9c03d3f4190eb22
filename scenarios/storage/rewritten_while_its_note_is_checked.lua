-- A writer was killed with a version that only its on-disk note records. The next process hashes the file to check that
-- this version is still there, and meanwhile the file is rewritten again. The check keeps reading the old bytes, and
-- succeeds. If they were registered, they would replace the newest version, although no disk has them.
return {
  name = "storage-rewritten-while-its-note-is-checked",
  about = "A file is rewritten while a restarted writer verifies an unregistered version of it. The manifest "
    .. "ends up with the newest version.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")

    -- On this disk each operation takes a second, so every small rewrite takes as long as this one.
    local slow_disk = { slow = "1s" }
    writer:disk(slow_disk)
    local began = c:now()
    writer:flush{ path = path, bytes = "1KiB" }
    local rewrite_seconds = c:now() - began
    writer:disk{}
    c:settle("1m")

    c.net:isolate(writer)
    writer:flush{ path = path, bytes = "20MiB" } -- The check reads it in 80 operations.
    local noted = writer:sha256(path)
    writer:kill{ host = true }
    writer:disk(slow_disk)
    writer:start{ config = { replication_enabled = false } } -- no pull verifies the newest version
    local is_recovered = false
    c:go(function() is_recovered = c:wait_event("command-proposed", { node = writer }) ~= nil end)
    c:sleep("20s") -- The node reads the note, and begins the check.
    c:go(function() writer:flush{ path = path, bytes = "1KiB" } end)
    c:sleep(rewrite_seconds - 0.5)
    c:check(writer:sha256(path) == noted, "the flush ended before the memory fault")
    c:check(not is_recovered, "the check ended before the flush")
    -- When the last operation ends, the node has no memory to record which version is on its disk.
    writer:memory{ fail = 1 }
    local stored = c:wait_event("file-stored", { node = writer, timeout = "1s" })
    local newest = writer:sha256(path)
    c:check(stored and newest ~= noted, "the flush did not end during the memory fault")
    writer:memory{}
    c.net:heal()
    c:check(c:wait_event("registration-done", { node = writer, timeout = "30s" }), "the flush is not registered in time")
    writer:disk{} -- A check that still runs ends now.
    c:sleep("1m")
    c:check(c:manifest()[1].sha256 == newest, "the newest version is not the registered one")
    writer:restart{ config = { replication_enabled = true } }
    c:settle("5m")
  end,
}
