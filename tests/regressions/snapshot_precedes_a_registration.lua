-- A writer reuses a name while it is behind the log. The snapshot that it then receives shows the deletion of the
-- earlier file, but precedes the writer's own registration.
return {
  name = "snapshot-precedes-a-registration",
  about = "The deletion of an earlier file does not end the registration of a new one.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  expect = { lost = 0 },
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    c:settle()
    c.net:isolate(writer)
    local paths = leader:flush{ files = 12, bytes = 100 }
    c:sleep("1s")
    for _, path in ipairs(paths) do c:delete(path) end
    c:truncate_log()
    c:sleep("3s")
    writer:flush{ path = paths[12], bytes = 200 }
    c.net:heal()
    c.net:link(leader, writer, { latency = "20ms" })
    c:check(c:wait_event("snapshot-installed", { node = writer }), "the writer installs no snapshot")
    c.net:isolate(writer, { for_ = "2s" })
    c:sleep("15s")
    c:check(#c:manifest() == 1, "the flush is not registered")
  end,
}
