-- All readers work through the same backlog, so no peer has the file that a reader needs next. Each vain request
-- costs two round trips, as much as a download. Fresh files must cause none, and older ones only a few.
return {
  name = "fetch-backlog-at-the-origin",
  about = "Only the origin has the files of a backlog. The readers waste few requests on each other.",
  params = { readers = 12, files = 600 },
  cluster = function(p) return { writers = 1, readers = p.readers } end,
  network = { latency = "50ms" },
  closing = "short",

  run = function(c)
    local p, reader, asked = c.params, c:node("reader-1"), 0
    c:go(function()
      while true do
        if c:wait_event("download-begin", { node = reader }) then asked = asked + 1 end
      end
    end)
    c:flush{ files = 20, bytes = "1KiB" }
    c:settle("1m")
    c:check(asked == 20, ("20 fresh files took %d requests"):format(asked))

    asked = 0
    c:flush{ files = p.files, bytes = "1KiB" }
    c:settle("10m")
    c:metric("requests", asked)
    c:check(asked > p.files, "no other reader was asked, so the run proves nothing")
    c:check(asked < 1.1 * p.files, ("%d files took %d requests"):format(p.files, asked))
  end,
}
