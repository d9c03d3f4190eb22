-- The reader has no room for both versions of a file. It verifies a peer's copy before it removes
-- its own, but by then it has begun another download of that path, which prevents the removal.
return {
  name = "limit-retry-prevents-room",
  about = "A stale node with a full volume and a slow link does not make room for a new version.",
  params = { max_staleness = 5, bandwidth = "1Mbit/s", volume = "1MiB" },
  cluster = function(params)
    return { writers = 1, readers = 2, config = { max_staleness = params.max_staleness } }
  end,
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local file = writer:flush{ bytes = "600KiB" }[1]
    c:settle("1m")
    reader:resize(c.params.volume)
    c.net:link(reader, "all", { bandwidth = c.params.bandwidth })
    writer:rewrite(file, { bytes = "600KiB" })
    c:settle("10m")
  end,
}
