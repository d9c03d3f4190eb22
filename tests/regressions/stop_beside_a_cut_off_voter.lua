-- reader-1 has restarted and hears nothing, so its peers still list it as leaving. A second voter may not leave early.
---@type replisim.Scenario
return {
  name = "stop-beside-a-cut-off-voter",
  about = "A stopping voter may wait while another voter runs but is cut off.",
  cluster = { writers = 2, readers = 3, voters = 3, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local reader, writer = c:node("reader-1"), c:node("writer-2")
    reader:stop()
    reader:start()
    c.net:partition({ "reader-2", "reader-3", "writer-1", "writer-2" }, reader, { oneway = true })
    c:sleep("12s")
    writer:stop()
    writer:start()
    c.net:heal()
    c:settle()
  end,
}
