-- A follower receives messages only from its leader. A node that leads for a second time has thus not heard from most
-- members since its first term. That must not count against them: a voter whose first answer is late keeps its vote.
return {
  name = "consensus-leads-again",
  about = "A node becomes the leader for a second time. It does not count earlier silence against the voters, so all keep their votes.",
  cluster = { writers = 3, readers = 1, voters = 3 },
  closing = "short",

  run = function(c)
    c:always("the writers vote", function() return #c:nodes{ role = "writer", votes = true } == 3 end)
    c:transfer_leader("writer-2")
    c:transfer_leader("writer-1")
    c:sleep("5s")
    c:node("writer-3"):pause("1500ms")
    c:transfer_leader("writer-2")
    c:sleep("3s")
  end,
}
