-- A writer that is not the leader forwards its registrations over one persistent connection. The leader closes it after
-- half a minute without a request. Arc does not notice and sends the next registration into the closed connection,
-- where it is lost, since Arc never retries.
return {
  name = "reference-idle-forward",
  about = "In `arc`, the first registration after an idle period is sent over a connection that the leader "
    .. "has closed, and is lost.",
  params = {},
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  breaks = { arc = "registers-all" },

  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ files = 1 }
    c:sleep("45s")
    writer:flush{ files = 1 }
    c:sleep("30s")
  end,
}
