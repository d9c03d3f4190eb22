-- Two writers take turns, and each transfer takes 24 s. Some missing file is therefore always over ten seconds old.
return {
  name = "ready-although-transfers-overlap",
  about = "A new reader that keeps up becomes ready, even if no round of its catch-up can be short.",
  cluster = { writers = 2, readers = 0, files = { count = 2, bytes = "3MiB" } },
  closing = "short",
  run = function(c)
    local writers, is_ready = c:nodes(), false
    local reader = c:add{ role = "reader" }
    c.net:link(reader, writers, { bandwidth = "128KiB/s" })
    c:go(function()
      while not is_ready do
        for _, writer in ipairs(writers) do
          writer:flush{ bytes = "3MiB" }
          c:sleep("14s")
        end
      end
    end)
    is_ready = c:wait_event("ready", { node = reader, timeout = "20m" }) ~= nil
    c:check(is_ready, "the reader does not become ready")
    c:check(reader:query().missing <= 3, "the ready reader has a backlog")
    c:sleep("30s") -- The ingest ends.
  end,
}
