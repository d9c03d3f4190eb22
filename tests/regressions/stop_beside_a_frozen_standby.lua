-- The only other node has been frozen for so long that it is no longer a member.
return {
  name = "stop-beside-a-frozen-standby",
  about = "A single voter without files may leave if its only peer is frozen.",
  cluster = { writers = 1, readers = 1, voters = 1 },
  closing = "short",
  run = function(c)
    c:node("reader-1"):pause("120s")
    c:sleep("110s")
    c:node("writer-1"):restart()
  end,
}
