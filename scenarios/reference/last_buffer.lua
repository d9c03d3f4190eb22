-- A writer acknowledges a write just before it closes HTTP in a graceful stop. Before 26.09.3 it flushes that buffer
-- after its registrar has stopped, so the file stays on its disk and never enters the manifest.
local signal_stop = require "_stop"

return {
  name = "reference-last-buffer",
  about = "In Arc before 26.09.3, the file that a stopping writer makes of its write buffer is never registered.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["phase2..arc"] = "scenario-check" },

  run = function(c)
    local writer, clients = c:node("writer-1"), c:clients{ rate = 1 }
    clients:stop()
    signal_stop(c, writer, 0.05)
    clients:write()
    c:wait(function() return not writer:up() end, "1m", "the writer has stopped")
    c:check(#c:manifest() == 1, "the last file is not registered")
    writer:start{}
    c:sleep("1m")
  end,
}
