-- The stop spends its time on a registration, and ends while the partial file of a staged download is still open.
return {
  name = "stop-during-a-staged-download",
  about = "The open file of a staged download is not a wrong count of open files.",
  cluster = { writers = 2, readers = 0, compactors = 1, release = "arc-27.01", leader = "writer-1",
    config = { shutdown_timeout = 1 } },
  closing = "short",
  -- The writer stays down with the file that it could not register.
  expect = { accept = { "arc-27.01" }, at_most = { never_visible = 1 } },
  run = function(c)
    local writer = c:node("writer-2")
    c:flush{ files = 2, bytes = "1MiB" }
    c:settle("1m")
    c.net:link("compactor-1", "all", { bandwidth = "400kbit/s" })
    c:go(function() c:compact{ inputs = 2, timeout = "5s" } end)
    c:sleep("3s")
    c.net:isolate(writer)
    writer:flush{}
    writer:stop()
    c:sleep("10s")
  end,
}
