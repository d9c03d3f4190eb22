-- A reader restarts so fast that its leave notice is still in transit when it is back. The notice does not identify the
-- process that sent it, so the others apply it to the node that has just returned.
return {
  name = "reference-leave-of-a-former-life",
  about = "In Arc, a leave notice that arrives after its sender has restarted removes the new process. "
    .. "`current` ignores it.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { ["phase2.."] = "mac-binds-all" },
  source = "Stays in 27.01: coordinator.go, handleLeaveNotify, removes whichever process has the "
    .. "name.",

  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 3 }
    c:settle("1m")
    c.net:link(reader, "all", { latency = "50ms" })
    reader:stop{}
    reader:start{}
    c:flush{ files = 3 }
    c:sleep("1m")
  end,
}
