-- The third voter loses its vote only when another voter asks to leave. Until then it can restore a majority.
---@type replisim.Scenario
return {
  name = "third-voter-returns-late",
  about = "A voter that was stopped for six minutes restores the majority after another has crashed.",
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  run = function(c)
    local crashed, late = c:node("writer-2"), c:node("writer-3")
    late:stop()
    c:sleep("6m")
    crashed:kill()
    c:sleep("10s")
    late:start()
    c:wait(function() return late:ready() end, "30s", "the two running voters elect a leader")
    crashed:start()
  end,
}
