-- A writer cannot reach the leader, stores two files, and its process is killed. The files are intact on its disk when
-- it restarts, but older releases never register them.
return {
  name = "reference-killed-before-it-registered",
  about = "Arc never registers files that a killed process left on disk. `current` registers them at "
    .. "the next start.",
  params = { files = 2 },
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  breaks = { ["phase2..arc-26.09"] = "nothing-forgotten" },
  source = "Fixed in 27.01: the next process reads a journal (registration_outbox.go, "
    .. "NewRegistrationOutbox).",

  run = function(c)
    local writer = c:node("writer-2")
    c.net:isolate(writer)
    writer:flush{ files = c.params.files }
    c:sleep("40s")
    writer:kill{ host = false }
    c.net:heal()
    writer:start{}
    c:sleep("2m")
  end,
}
