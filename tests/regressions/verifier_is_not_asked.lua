-- A peer returns just after a stop has begun, and becomes one of the two that the stopping node asks. The peer that it
-- displaces was to verify the file, so the node must ask that one again instead of waiting for half of its time.
return {
  name = "verifier-is-not-asked",
  cluster = { writers = 2, readers = 2, compactors = 1, leader = "reader-2",
    config = { raft_election_timeout = 333 } },
  network = { latency = "100us" },
  closing = "short",

  run = function(c)
    local set = c:statefulset{ name = "db", volumeClaimTemplates = {}, start_delay = "100ms..2s",
      nodes = { "compactor-1", "reader-1", "reader-2", "writer-1", "writer-2" } }
    c:flush{ files = 8, bytes = 1 }
    c:settle()
    for _ = 1, 40 do set:rollout{} end
  end,
}
