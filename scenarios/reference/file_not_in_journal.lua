-- A writer cannot reach the leader, stores two files, and loses power. Without a write-ahead log, Arc 27.01 syncs the
-- files but not their records in the journal. The next process registers only what its journal lists.
return {
  name = "reference-file-not-in-journal",
  about = "In Arc 27.01 without a write-ahead log, a power loss leaves the newest files on disk but not in the "
    .. "journal, and they are never registered. `current` finds them at the next start.",
  params = { files = 2 },
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  breaks = { ["arc-27.01.."] = "nothing-forgotten" },
  source = "New in 27.01: registration_outbox.go, RegisterFile and NewRegistrationOutbox.",

  run = function(c)
    local writer = c:node("writer-2")
    c.net:isolate(writer)
    writer:flush{ files = c.params.files }
    c:sleep("5s")
    writer:kill{ host = true }
    c.net:heal()
    writer:start{}
    c:sleep("2m")
  end,
}
