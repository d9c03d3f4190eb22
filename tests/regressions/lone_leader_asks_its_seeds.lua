-- A leader without peers asks its seed addresses every five seconds. The final checks look at it once a second, here
-- always during such a request.
return {
  name = "regression-lone-leader-asks-its-seeds",
  about = "The periodic requests of a leader without peers do not keep it from being idle.",
  closing = "short",
  cluster = { writers = 1, readers = 0 },

  run = function(c)
    c:sleep("10s")
    c:check(c:wait_event("join-begin", { timeout = "10s" }) ~= nil, "the leader asks no seed address")
    c:sleep("3s") -- The time allowed for convergence then ends during a request.
  end,
}
