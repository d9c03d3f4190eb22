-- The new files sort after the first page, and are still queued when the second round begins.
return {
  name = "round-of-several-pages",
  about = "A later round of catch-up waits for the missing files of every page of the manifest.",
  cluster = { writers = 1, readers = 0, files = { count = 6, bytes = "128KiB" },
    limits = { page_size = 2 } },
  closing = "short",
  run = function(c)
    local reader = c:add{ role = "reader" }
    c.net:link(reader, "writer-1", { bandwidth = "64KiB/s" })
    c:sleep("4s")
    c:flush{ files = 20, bytes = "128KiB", database = "late" }
    c:wait(function() return reader:ready() end, "5m")
  end,
}
