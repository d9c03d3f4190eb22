-- An authenticated peer sends its bodies a few bytes at a time. Arc has no time limit for a body: the trickle keeps the
-- pull alive for hours, while an honest peer has the same file.
return {
  name = "reference-drip",
  about = "In Arc before 26.09.2, a peer that sends very slowly occupies a worker indefinitely. In "
    .. "`current`, progress does not extend the timeout.",
  params = {},
  cluster = { writers = 1, readers = 2, config = { replication_pull_workers = 1 } },
  closing = "short",
  breaks = { arc = "liveness", phase3 = "liveness" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    reader:stop{}
    c:flush{ files = 3, bytes = "256KiB" }
    c:settle("1m")
    writer:hostile{ kind = "slow-drip" }
    reader:start{}
    c:wait(function() return reader:holds_all() end, "10m", "the reader has all files")
  end,
}
