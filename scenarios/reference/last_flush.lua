-- A writer is stopped gracefully while files come in. In Arc the registrar is a shutdown hook and the buffers are a
-- component. All hooks stop before the first component does, so the last flush hands its files to a registrar that is
-- gone: they are on disk but never in the manifest. `arc-26.09` flushes first, and here loses only the files that it
-- accepts after its restart, before it knows a leader.
local signal_stop = require "_stop"

return {
  name = "reference-last-flush",
  about = "In Arc before 26.09.3, files that a writer flushes during shutdown are never registered, so "
    .. "each rolling update loses the last files.",
  params = { files = 400 },
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer = c:node("writer-1")
    signal_stop(c, writer, 0.2)
    for _ = 1, 4 do
      c:go(function()
        pcall(function() writer:flush{ files = c.params.files, bytes = "64KiB", every = "5ms" } end)
      end)
    end
    c:wait(function() return not writer:up() end, "1m", "the writer has stopped")
    writer:start{}
    c:sleep("2m")
  end,
}
