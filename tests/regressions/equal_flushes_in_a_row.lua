-- A writer flushes the same bytes to a path twice, and crashes after only the first is registered.
-- Another writer then replaces that file. The second flush stays on the disk until it is registered.
return {
  name = "regression-equal-flushes-in-a-row",
  about = "The checkers do not take the registration of a flush for that of an equal, later one.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", tls = false },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local writer, path = c:node("writer-2"), "db/cpu/2026/01/01/00/a.parquet"
    writer:flush{}
    c:settle()
    for _ = 1, 2 do writer:flush{ path = path, bytes = 0 } end
    assert(c:wait_event("file-registered", { node = "writer-1" }))
    c:attacker{ on_path = { writer, c:leader() } }:drop{ type = "ForwardApply" }
    c:sleep("1s")
    writer:kill()
    c:node("writer-3"):flush{ path = path, bytes = 100 }
    c:sleep("1s")
    writer:start()
    c:sleep("5s")
    c:check(writer:ready() and not writer:has(path), "the writer is ready with its second flush")
  end,
}
