-- A writer was killed with a rewrite that only its on-disk note records. The next process hashes the file to check that
-- this version is still there, and meanwhile the file is rewritten again. The check keeps reading the old bytes, and
-- succeeds. If they were registered, they would replace the newest version, although no disk has them.
return {
  name = "storage-rewritten-while-its-note-is-checked",
  about = "A version that an earlier process left unregistered is not registered when the file is rewritten while "
    .. "that version is being read.",
  cluster = { writers = 2, readers = 1 },
  storage = { read = "512KiB/s" },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    c.net:isolate(writer)
    writer:rewrite(path, { bytes = "20MiB" })
    writer:kill{ host = true }
    writer:start()
    c:sleep("3s")
    writer:flush{ path = path, bytes = "10MiB" }
    local newest = writer:sha256(path)
    -- The first version arrives from the log before the newest is registered, so the node doubts its new copy.
    c:attacker{ on_path = { writer, "all" } }:drop{ type = "ForwardApply", for_ = "3s" }
    c.net:heal()
    c:sleep("1m")
    c:check(c:manifest()[1].sha256 == newest, "what was written last is not what is registered")
    c:settle("5m")
  end,
}
