-- The sole voter stops just when the first candidate for its vote crashes and loses its volume. An answer that it
-- sent before must not earn it a vote, because two voters cannot elect a leader without it.
return {
  name = "successor-ends-with-the-voter",
  about = "A stopping sole voter does not promote a node that has just crashed.",
  cluster = { writers = 1, compactors = 1, readers = 1, voters = 1, config = { shutdown_timeout = 0 } },
  closing = "short",
  run = function(c)
    c.net:link("writer-1", "compactor-1", { latency = "90ms" })
    c:flush()
    c:settle("1m")
    c:sleep("1s..2s")
    c:go(function() c:node("compactor-1"):replace{ grace = "0s" } end)
    c:node("writer-1"):replace{ volume = "keep" }
    c:wait(function() return c:leader() ~= nil end, "2m", "no leader was elected")
    c:flush()
    c:settle("2m")
  end,
}
