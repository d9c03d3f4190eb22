-- Set-up must leave the log enough time for `cluster.files`, also if they are forwarded and each waits for a sync.
return {
  name = "initial-files-on-a-slow-disk",
  about = "A cluster begins with many files although a reader leads and its disks are slow.",
  cluster = { readers = 2, leader = "reader-1", files = { count = 600, bytes = 100 } },
  storage = { latency = "10ms", sync = "20ms" },
  closing = "short",
  run = function(c) c:check(#c:manifest() == 600, "all files are registered") end,
}
