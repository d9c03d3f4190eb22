-- A pod takes over a follower's volume at a new address. The last messages of the former process
-- reach the peers seconds later, so they keep answering its joins with the verdict `in_use`.
return {
  name = "late-messages-of-a-former-pod",
  about = "A node does not exit as a copy when delayed messages make its predecessor look alive.",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    c.net:link(writer, c:readers(), { latency = "4s" })
    c:sleep("9s")
    writer:replace{ volume = "keep", grace = 0 }
    c:sleep("10s")
  end,
}
