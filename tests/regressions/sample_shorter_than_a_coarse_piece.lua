-- reader-2 needs more than the second of a sample for one coarse piece. The origin alone would need 128 s.
return {
  name = "sample-shorter-than-a-coarse-piece",
  about = "Coarse pieces do not hide the speed of a holder from a node that samples it.",
  cluster = { writers = 1, readers = 2 },
  network = { bandwidth = "50MiB/s" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c.net:link("writer-1", reader, { bandwidth = "128KiB/s" })
    c.net:link("reader-2", reader, { bandwidth = "2MiB/s" })
    local path = c:flush{ bytes = "16MiB" }[1]
    c:wait(function() return reader:has(path) end, "15s", "reader-1 has the file")
  end,
}
