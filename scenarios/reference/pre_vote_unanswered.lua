-- During an upgrade, the leader crashes while the only old writer is a few entries behind. The old writer cannot be
-- elected with its shorter log. The new one needs a pre-vote, which Arc 26.09 does not answer, so it never starts an
-- election. Try --set pre_vote=false.
return {
  name = "reference-pre-vote-unanswered",
  about = "Arc 26.09 does not answer the pre-votes of 27.01, so one old and one new voter elect nobody if the new one "
    .. "has the longer log.",
  params = { release = "current", pre_vote = true },
  cluster = function(params)
    return { writers = 3, readers = 0, release = params.release, config = { raft_pre_vote = params.pre_vote },
      releases = { ["writer-2"] = params.release == "current" and "arc" or "arc-26.09" } }
  end,
  closing = "short",
  expect = { accept = { "arc" } },
  breaks = { ["arc-27.01.."] = "liveness" },
  source = "New in 27.01: hashicorp/raft 1.6.0 closes the connection (handleCommand), and 1.7.3 counts that as a "
    .. "refusal (preElectSelf).",

  run = function(c)
    local leader, old = c:node("writer-1"), c:node("writer-2")
    c.net:isolate(old)
    leader:flush{ files = 1 }
    c:sleep("300ms")
    leader:kill{ host = false }
    c.net:heal()
    c:wait(function() return c:leader() ~= nil end, "2m", "the two running writers elect a leader")
    leader:start{}
  end,
}
