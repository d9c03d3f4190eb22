-- A compactor that is not the leader merges hundreds of files with long names. Its batch of commands
-- exceeds the frame limit of the peer channel, which is 1 MiB after two rounds of base64. Arc sends it,
-- fails, and retries every second forever, so the compaction never completes. `current` splits the batch,
-- and sends the registration first.
return {
  name = "compaction-large-batch",
  about = "The commands of a compaction exceed one frame. `current` sends several batches; in `arc` the "
    .. "compaction never completes.",
  params = { inputs = 800 },
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",
  breaks = { ["arc.."] = "liveness" },
  source = "Stays in 27.01: one command lists all inputs (compaction_staged.go, Stage).",

  run = function(c)
    local tenant = ("a-long-name-of-a-part-of-a-tenant/"):rep(20) .. "db"
    c:flush{ files = c.params.inputs, bytes = "1KiB", every = "5ms", database = tenant }
    c:settle("10m")
    local output
    c:go(function() output = c:compact{ inputs = c.params.inputs } end)
    c:wait(function() return output ~= nil end, "2m", "the compaction has succeeded")
    c:settle("10m")
    c:check(#c:manifest() == 1, "the manifest has files other than the output")
  end,
}
