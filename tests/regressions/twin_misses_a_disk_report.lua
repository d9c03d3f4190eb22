-- Twins share a DNS name, so the heartbeats with which a writer reports its repaired disk may all go to the other one.
return {
  name = "twin-misses-a-disk-report",
  about = "lists-members does not demand what a node that shares its address cannot know.",
  cluster = { writers = 2, readers = 1, advertise = "name", config = { health_check_interval = 1 } },
  closing = "short",
  expect = { at_most = { refused = 1 } },
  run = function(c)
    local writer = c:node("writer-1")
    writer:disk{ full = true }
    writer:flush{ bytes = 1 }
    c:sleep("5s")
    for _ = 1, 3 do
      c:add{ id = "reader-1" }
      c:sleep("3s")
    end
    writer:disk{}
  end,
}
