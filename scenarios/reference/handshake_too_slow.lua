-- A reader is added in a distant region. The handshake of a consensus connection takes two round trips, and Arc allows
-- 400 ms for it. The reader joins, never receives the log, and reports ready after 30 s without a file.
return {
  name = "reference-handshake-too-slow",
  about = "In Arc, a node with more than 100 ms of latency to the leader never receives the log.",
  params = { latency = "120ms" },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  breaks = { ["arc.."] = "liveness" },
  source = "Stays in 27.01: security/raft_auth.go, clientHandshake.",

  run = function(c)
    c:flush{ files = 5 }
    c:settle("1m")
    local reader = c:add{ role = "reader" }
    c.net:link(reader, c:writers(), { latency = c.params.latency })
    c:wait(function() return reader:holds_all() end, "10m", "the distant reader has all files")
  end,
}
