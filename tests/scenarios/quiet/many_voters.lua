-- The checkers list at most 64 voters. They must not judge a larger cluster by a part of its voters.
return {
  name = "many-voters",
  about = "One of 65 voters stops gracefully, which the majority can afford.",
  cluster = { writers = 2, readers = 63, voters = 65 },
  closing = "short",
  run = function(c)
    c:sleep("20s")
    c:node("writer-1"):stop()
  end,
}
