-- A reader's host freezes for twenty seconds, as a virtual machine does when it is migrated. Afterwards the reader
-- seems fine and answers queries, but learns of no new file until it is restarted.
return {
  name = "reference-stood-still-and-deaf",
  about = "In Arc before 27.01, a node that was frozen for 20 s receives no new files until it restarts.",
  params = { pause = "20s" },
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "converges" },
  source = "Fixed in 27.01: handshakes run concurrently (security/raft_auth.go, acceptLoop).",

  run = function(c)
    c:flush{ files = 3 }
    c:settle("1m")
    c:node("reader-1"):pause(c.params.pause)
    c:sleep("30s")
    c:flush{ files = 5 }
    c:sleep("3m")
  end,
}
