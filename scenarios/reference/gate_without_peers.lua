-- A node is the last one up, and one of its files is gone from its disk. With no peer to ask, Arc counts the pull as
-- neither a success nor a failure. The query gate, which only failures keep closed, opens, and the node answers queries
-- without the file. (It is the only voter and so the leader, so that its walk sees the file.)
return {
  name = "reference-gate-without-peers",
  about = "Before Arc 27.01, a pull that finds no peer to ask is not counted as failed, so the node "
    .. "becomes ready without the file.",
  params = {},
  cluster = { writers = 2, readers = 1, voters = 1 },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "query-complete" },
  source = "Fixed in 27.01: a pull without a peer counts as failed (filereplication/puller.go, "
    .. "processEntryOnce).",

  run = function(c)
    local leader = c:node("writer-1")
    local paths = c:node("writer-2"):flush{ files = 3 }
    c:settle("1m")
    c:node("writer-2"):stop{}
    c:node("reader-1"):stop{}
    c:sleep("1m")
    leader:stop{}
    leader:remove(paths[2])
    c:sleep("1s")
    leader:start{}
    c:sleep("2m")
  end,
}
