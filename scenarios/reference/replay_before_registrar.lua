-- A writer is killed with a write in its buffer, and replays it from the write-ahead log. It flushes those rows while it
-- still waits for a leader. Arc attaches its registrar only after that wait, so the cluster never learns of the file.
---@type replisim.Scenario
return {
  name = "reference-replay-before-registrar",
  about = "In Arc before 27.01, a file that a starting writer makes from its log is not registered.",
  params = {},
  cluster = { writers = 3, readers = 1, config = { ["wal.enabled"] = true } },
  closing = "short",
  breaks = { ["phase2..arc-26.09"] = "scenario-check" },
  source = "cmd/arc/main.go calls RecoverWithOptions and WaitForLeader before SetFileRegistrar.",

  run = function(c)
    local writer, clients = c:node("writer-1"), c:clients{ rate = 1 }
    clients:stop()
    clients:write()
    c:sleep("50ms") -- Arc's image flushes after 100 ms.
    writer:kill{ host = false }
    c.net:isolate(writer)
    writer:start{}
    c:sleep("8s")
    c.net:heal()
    c:sleep("1m")
    c:check(#c:manifest() == 1, "the rows are in a registered file")
  end,
}
