-- A follower is cut off just after it was told to start an election. It must not go on raising its term, or it deposes
-- the leader when it returns.
return {
  name = "candidate-is-cut-off",
  about = "A candidate asks for pre-votes before each further election.",
  cluster = { writers = 3, readers = 0 },
  network = { latency = "10ms" },
  closing = "short",
  run = function(c)
    local follower = c:node("writer-2")
    c.net:partition(follower, { "writer-1", "writer-3" }, { oneway = true })
    c:check(c:transfer_leader(follower, { wait = false }), "the leader has refused the transfer")
    c:sleep("15s")
    c.net:heal()
  end,
}
