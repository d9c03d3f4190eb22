-- A reader's host freezes for twenty seconds, as a virtual machine does when it is migrated. Afterwards the reader
-- seems fine and answers queries, but learns of no new file until it is restarted.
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
