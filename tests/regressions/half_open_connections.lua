-- A power failure does not close the writer's forwarding connection, so the leader keeps each one
-- until its idle timeout of 30 s.
return {
  name = "regression-half-open-connections",
  about = "Connections that await their idle timeout are not a leak.",
  cluster = { writers = 1, readers = 2, leader = "reader-1",
    config = { health_check_interval = 1 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    for _ = 1, 6 do
      writer:flush{ bytes = 100 }
      c:sleep("1s")
      writer:kill()
      writer:start()
      c:wait(function() return writer:ready() end)
    end
  end,
}
