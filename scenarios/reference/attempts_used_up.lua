-- For a minute no peer answers a reader's fetches, while it still receives the log. Three attempts take only seconds.
-- Older releases do not retry such a pull until a restart, although every peer is healthy afterwards.
return {
  name = "reference-attempts-used-up",
  about = "After a short outage, Arc before 26.09.2 does not retry failed pulls until a restart. `current` "
    .. "retries them.",
  params = { files = 4 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "converges", phase3 = "converges", phase2 = "converges" },

  run = function(c)
    local writer = c:node("writer-1")
    c.net:refuse(writer)
    c.net:refuse("reader-2")
    c:flush{ files = c.params.files }
    c:sleep("1m")
    c.net:heal()
    c:sleep("2m")
  end,
}
