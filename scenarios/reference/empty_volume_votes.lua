-- Two of three writers commit some files while the third is cut off. Then one of the two crashes, and the other returns on
-- an empty volume. In Arc it is the same voter as before, and with its empty log it elects the writer that missed the files.
return {
  name = "reference-empty-volume-votes",
  about = "In Arc a node that returns on an empty volume votes at once, and can elect a leader that lacks committed "
    .. "files.",
  params = {},
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  breaks = { ["phase2.."] = "consensus-safe" },
  source = "Stays in 27.01: hashicorp/raft 1.7.3, requestPreVote and requestVote.",

  run = function(c)
    local leader, emptied, behind = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    c.net:isolate(behind)
    leader:flush{ files = 5 }
    c:sleep("500ms")
    leader:kill{ host = false }
    emptied:replace{ identity = "stable", volume = "lost", grace = 0, start_delay = "5s" }
    c.net:heal()
    c:sleep("1m")
    leader:start{}
    c:sleep("1m")
  end,
}
