-- A writer that is not the leader is cut off for half a minute, and writes files meanwhile. Arc's registrar
-- proposes each file once; a failure is counted and never retried. The files stay on the writer's disk, and no
-- query on any reader will see them.
return {
  name = "reference-registered-once",
  about = "In Arc, files that are flushed while the leader is unreachable are never registered. `current` "
    .. "retries until they are in the manifest.",
  params = { files = 5 },
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "registers-all" },
  source = "Fixed in 27.01: registrations are retried (registration_outbox.go, run).",

  run = function(c)
    local writer = c:node("writer-1")
    c:flush{ files = 1 }
    c:settle("1m")
    c.net:isolate(writer)
    writer:flush{ files = c.params.files }
    c:sleep("30s")
    c.net:heal()
    c:sleep("30s")
  end,
}
