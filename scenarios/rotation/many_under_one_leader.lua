-- A reader on a scratch volume is replaced again and again, and each of its pods is a new member of consensus. When the
-- leader has heard of 64, it forgets what it knows of those that are members no more. It must keep what it knows of the
-- others: a writer that stalls for a second now and then would seem to have been silent all along.
return {
  name = "rotation-many-under-one-leader",
  about = "A leader that has seen more than sixty members come and go still knows when its voters answered last.",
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
