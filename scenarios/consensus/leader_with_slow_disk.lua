-- A leader may commit an entry that is not on its own disk yet, if a majority of the others has it. Here the set of
-- voters changes while the leader's disk is behind, so that change is not on its disk either.
return {
  name = "consensus-leader-with-slow-disk",
  about = "The leader's disk is seconds behind while the set of voters changes. Every file is still registered.",
  cluster = { writers = 3, readers = 3, limits = { absent_peer_s = 2 } }, -- A stopped writer loses its vote.
  closing = "short",
  run = function(c)
    local leader = c:leader()
    leader:disk{ slow = "3s" }
    c:node("writer-2"):stop{}
    for _ = 1, 60 do
      c:node("writer-3"):flush{ bytes = "1KiB" }
      c:sleep("200ms")
    end
    c:node("writer-2"):start()
    c:sleep("10s")
    leader:disk{}
    c:settle("3m")
    c:check(#c:manifest() == 60, "a file is missing")
  end,
}
