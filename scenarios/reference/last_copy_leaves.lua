-- A writer stores five files and is stopped at once, with a grace period of 30 s. Copying them takes longer than the 10 s
-- for which Arc keeps working. They are registered, and on no other disk: if the volume does not come back, they are lost.
return {
  name = "reference-last-copy-leaves",
  about = "In Arc, a node stops while it has the only copy of its files. `current` hands them over first.",
  params = { files = 5 },
  cluster = { writers = 2, readers = 1 },
  network = { bandwidth = "5Mbit/s" },
  closing = "short",
  breaks = { ["phase2.."] = "last-copy" },
  source = "Stays in 27.01: registration_outbox.go, Stop, waits only for the registration; "
    .. "coordinator.go, Stop.",

  run = function(c)
    c:node("writer-1"):flush{ files = c.params.files, bytes = "1MiB" }
    c:sleep("20ms")
    c:node("writer-1"):stop{ grace = "30s" }
    c:sleep("1m")
    c:node("writer-1"):start{}
    c:sleep("1m")
  end,
}
