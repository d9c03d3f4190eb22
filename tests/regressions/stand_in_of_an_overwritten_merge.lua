-- A reader receives no file. A flush overwrites a merged file, and is merged in turn, so the reader still reads the
-- first sources. Reusing the name of one of them changes nothing about that.
return {
  name = "stand-in-of-an-overwritten-merge",
  about = "Rows that a lagging node has read all along do not count as resurrected.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local sources = c:flush{ files = 2, bytes = 1000 }
    c:settle()
    c:node("reader-1"):disk{ sync_error = 1 }
    c:flush{ path = c:compact{ inputs = 2 }, bytes = 100 }
    c:sleep("1s")
    c:check(c:compact{ inputs = 1 }, "the second merge has failed")
    c:flush{ path = sources[1], bytes = 100 }
    c:sleep("1s")
  end,
}
