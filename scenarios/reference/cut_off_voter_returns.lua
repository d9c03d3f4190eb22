-- A writer's host loses its network for half a minute. The others are unaffected until it is back: older releases then
-- elect another leader, and files that are flushed in that moment have to wait.
return {
  name = "reference-cut-off-voter-returns",
  about = "In Arc before 27.01, a writer that returns from a partition deposes the leader and causes a needless election.",
  params = {},
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "no-vain-election" },
  source = "Fixed in 27.01: a voter asks for pre-votes before each election (hashicorp/raft 1.7.3, runCandidate).",

  run = function(c)
    c:flush{ files = 3 }
    c:settle("1m")
    c.net:isolate("writer-3", { for_ = "30s" })
    c:flush{ files = 6, every = "10s" }
    c:sleep("30s")
  end,
}
