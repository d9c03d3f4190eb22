-- A writer is stopped while it is still being asked to flush files.
return {
  name = "stop-ingesting",
  about = "What a writer took in before and during its stop is registered.",
  limit = "30m",
  shortcuts = true,
  cluster = { writers = 2, readers = 1 },
  run = function(c)
    local writer = c:node("writer-1")
    local delay = require("replisim.tables").release_facts[writer.release].stop_delay_s -- from SIGTERM to the stop
    c:at(math.max(delay - 0.2, 0), function()
      for _ = 1, 400 do
        if #writer:flush{ files = 1, bytes = "1MiB" } == 0 then return end -- the writer now refuses flushes
      end
    end)
    c:sleep(math.max(0.2 - delay, 0))
    writer:stop{}
    c:sleep("10s") -- the writer restarts only after the scenario ends, so it gets no more flushes
  end,
}
