-- A reader on a scratch volume is replaced repeatedly, and each of its pods is a new consensus member. Once the leader
-- has seen 64, it drops its records of former members. It must keep those of current members: otherwise a writer that
-- sometimes stalls for a second would seem to have been silent all along.
return {
  name = "rotation-many-under-one-leader",
  about = "More than sixty members join and leave under one leader. It still tracks when each voter last answered, so no vote moves.",
  params = { pods = 64 },
  cluster = { writers = 3, readers = 1, voters = 3 },
  closing = "short",

  run = function(c)
    for _ = 1, c.params.pods do
      c:rotate{ nodes = c:readers(), volume = "lost", start_delay = 0 }
    end
    c:always("the writers vote", function() return #c:nodes{ role = "writer", votes = true } == 3 end, { every = "1s" })
    for _ = 1, 25 do -- the former pods are removed after 20 s
      c:node("writer-3"):pause("990ms")
      c:sleep("1s")
    end
  end,
}
