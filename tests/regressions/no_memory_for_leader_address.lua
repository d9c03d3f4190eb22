-- A follower that had no memory to note the address of a new leader never tried again, and registered no more files.
return {
  name = "no-memory-for-leader-address",
  about = "A writer forwards to a leader of which it learned while it was out of memory.",
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    writer:memory{ fail = 0.3, for_ = "2s" }
    c:transfer_leader("writer-2")
    c:sleep("3s")
    writer:flush{}
    c:settle("30s")
  end,
}
