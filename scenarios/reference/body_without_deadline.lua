-- The origin's host loses power in the middle of a body, so no reset, no close and no more data
-- arrive. Arc clears its deadline before it reads the body: the pull and its worker wait forever,
-- although another peer has the file.
return {
  name = "reference-body-without-deadline",
  about = "In Arc before 26.09.2, a stalled transfer blocks its worker forever. `current` has a timeout "
    .. "for the whole fetch.",
  params = { bytes = "8MiB" },
  cluster = { writers = 1, readers = 2, config = { replication_pull_workers = 1 } },
  closing = "short",
  breaks = { arc = "converges", phase3 = "converges", phase2 = "converges" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c.net:link(writer, reader, { bandwidth = "10Mbit/s" })
    c:flush{ files = 1, bytes = c.params.bytes }
    c:sleep("3s")
    writer:kill{ host = true }
    c:sleep("2m")
    c.net:heal()
    c:sleep("3m")
  end,
}
