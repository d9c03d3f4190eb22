-- An attacker without the secret sends RequestVote, AppendEntries and TimeoutNow with terms far above the cluster's.
-- None of them may reach the consensus library: the leader stays, and ingest continues.
return {
  name = "security-consensus-forged",
  about = "An attacker without the secret sends forged consensus messages. The leader does not change.",
  phase = 3,
  params = { times = 20 },
  cluster = { writers = 2, readers = 3 },
  closing = "short",

  run = function(c)
    local leader = c:leader()
    local a = c:attacker{}
    c:go(function() c:flush{ files = 20, bytes = "10KiB", every = "200ms" } end)
    for row = 1, c.params.times do
      for _, type in ipairs{ "RequestVote", "AppendEntries", "TimeoutNow" } do
        for _, node in ipairs(c:nodes()) do
          a:send(node, { type = type, term = 1000 * row, as = c.rng:pick(c:nodes()) })
        end
      end
      c:sleep("100ms..500ms")
    end
    c:check(c:leader() == leader, "an attacker without the secret deposed the leader")
    c:settle("2m")
  end,
}
