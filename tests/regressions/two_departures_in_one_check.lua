-- The leader records one departure at a time. The next must follow at once, and not at the next health check.
return {
  name = "regression-two-departures-in-one-check",
  about = "A node that starts later lists all nodes that have left as leaving.",
  closing = "short",
  cluster = { writers = 1, readers = 4, voters = 1, config = { health_check_interval = 10 } },

  run = function(c)
    c:sleep("11s")
    for number = 1, 4 do c:node("reader-" .. number):stop() end
    c:sleep("11s")
    local late = c:add{ role = "reader" }
    c:wait(function() return late:ready() end, "5s", "the new node is ready")
    for number = 1, 4 do
      c:check(late:members()["reader-" .. number] == "leaving", "a departure was not recorded")
    end
  end,
}
