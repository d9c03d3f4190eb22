-- A reader's machine stands still for twenty seconds, as virtual machines do when they are moved. It goes on as if
-- nothing had happened, answers queries, and never hears of a new file again, until somebody restarts it.
return {
  name = "reference-stood-still-and-deaf",
  about = "In older releases a node that stood still for 12 s hears of no new file until its restart.",
  params = { pause = "20s" },
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { arc = "converges", ["arc-26.09"] = "converges" },

  run = function(c)
    c:flush{ files = 3 }
    c:settle("1m")
    c:node("reader-1"):pause(c.params.pause)
    c:sleep("30s")
    c:flush{ files = 5 }
    c:sleep("3m")
  end,
}
