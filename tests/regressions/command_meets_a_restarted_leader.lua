-- A sole voter leads again within milliseconds of its restart. A follower's command, signed in the former term, arrives
-- before any consensus message has shown which process of that follower is the latest.
return {
  name = "command-meets-a-restarted-leader",
  about = "A command of an earlier term is refused for that reason, and not as overtaken.",
  cluster = { writers = 2, readers = 1, voters = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    c:attacker{ on_path = { writer, leader } }:drop{ type = "AppendEntries", for_ = "300ms" }
    leader:kill{ host = false }
    leader:start()
    writer:flush{ bytes = 100 }
    c:settle()
  end,
}
