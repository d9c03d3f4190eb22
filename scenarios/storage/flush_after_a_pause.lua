-- A writer with `flush_leader_timeout` is frozen for a few seconds. When it resumes, it has not heard from its leader
-- for several election timeouts. That is far less than the key allows, so it must still accept files. A writer that
-- counted from the last change of leader would refuse them.
return {
  name = "storage-flush-after-a-pause",
  about = "A writer with `flush_leader_timeout` is frozen for a few seconds. It still accepts files when it resumes.",
  phase = 3,
  cluster = { writers = 3, readers = 0, config = { flush_leader_timeout = 30 } },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    c:sleep("40s")
    writer:pause("6s")
    c:sleep("5s")
    writer:flush{ files = 1, bytes = "1KiB" }
    c:settle("1m")
  end,
}
