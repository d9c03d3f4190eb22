-- The link is fast enough for the start of the cluster, but the log entries of the files need several seconds.
return {
  name = "preloaded-files-on-a-slow-link",
  about = "Set-up allows for the time that the network needs to register `cluster.files`.",
  cluster = { writers = 1, readers = 2, files = { count = 1200, bytes = 100 } },
  network = { bandwidth = "300KB/s" },
  closing = "short",
  run = function(c) c:check(c:node("reader-2"):holds_all(), "the reader lacks a preloaded file") end,
}
