-- The fetch handler uses a context that is created when the write-ahead log stream starts. A node that is asked
-- for a file before that, because it has not joined the cluster yet, crashes. The request is repeated here, so
-- that one arrives in that window.
return {
  name = "reference-crash-before-stream",
  about = "In `phase2` and `phase3`, a node crashes if a fetch arrives before it has joined the cluster.",
  params = { files = 40 },
  cluster = { writers = 2, readers = 2,
              config = { raft_snapshot_threshold = 10, raft_snapshot_interval = 1 } },
  closing = "short",
  breaks = { phase2 = "memory-safe", phase3 = "memory-safe" },

  run = function(c)
    local origin, reader = c:node("writer-1"), c:node("reader-2")
    local a = c:attacker{ on_path = { origin, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = origin } end)
    origin:flush{ files = c.params.files, bytes = "1KiB", every = "100ms" }
    c:wait(function() return reader:holds_all() end, "2m", "the reader has all files")
    c:sleep("5s")
    c:check(cap ~= nil, "no fetch was captured between reader and origin")
    if not cap then return end
    -- The origin restarts from its own snapshot, so it knows the files, but it cannot reach the new leader.
    origin:kill{}
    c:wait(function() return c:leader() ~= nil and c:leader() ~= origin end, "30s", "another node is the leader")
    c.net:partition(origin, c:leader())
    origin:start{}
    for _ = 1, 40 do
      c:go(function() a:replay(cap, { to = origin }) end)
      c:sleep("500ms")
    end
    c.net:heal()
    c:sleep("3m")
  end,
}
