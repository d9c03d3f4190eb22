-- A writer is killed after the leader has committed its registration, and before it has noted that in its journal. The
-- file is deleted while the writer is down. The next process finds the file in its journal and on its disk, but not in
-- the manifest, and registers it again. The input of a finished merge returns in the same way, and its rows then count
-- twice. Arc skips the input of an unfinished merge; the model does not.
return {
  name = "reference-registered-again",
  about = "In Arc 27.01, a writer that missed the answer to a registration registers the file again after its "
    .. "deletion. `current` remembers deletions.",
  params = {},
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  breaks = { ["arc-27.01.."] = "scenario-check" },
  source = "New in 27.01: registration_outbox.go, attempt.",

  run = function(c)
    local writer = c:node("writer-2")
    c.net:link(writer, "writer-1", { latency = "50ms" })
    local path = writer:flush{ files = 1 }[1]
    c:wait(function() return #c:manifest() == 1 end, "10s", "the file is registered")
    writer:kill{ host = false }
    c:node("writer-1"):propose{ type = "DeleteFile", path = path }
    c.net:heal()
    c:sleep("10s")
    writer:start{}
    c:sleep("1m")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}
