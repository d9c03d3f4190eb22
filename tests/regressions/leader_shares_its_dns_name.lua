-- The DNS name of the leader also resolves to its twin. A writer whose kept connection has reached the twin must dial
-- again, or it registers nothing for as long as it keeps that connection busy.
return {
  name = "regression-leader-shares-its-dns-name",
  about = "Forwarded commands reach a leader whose DNS name also leads to another process.",
  closing = "short",
  cluster = { writers = 4, readers = 0, leader = "writer-1", advertise = "name" },

  run = function(c)
    local twin = c:add{ id = "writer-1" }
    c:wait(function() return twin:ready() end, "2m", "the twin joins")
    for number = 2, 4 do c:node("writer-" .. number):flush{ bytes = "1KiB" } end
    c:wait(function() return #c:manifest() == 3 end, "3m", "all files are registered")
  end,
}
