-- Without a leader, a writer proposes one registration at a time and queues the rest. With a leader it must propose
-- many at once again: at one per round trip, a high-latency link would need minutes for the backlog.
return {
  name = "consensus-backlog-after-an-outage",
  about = "A writer flushes 300 files while there is no leader. Once there is one, it registers the backlog within seconds.",
  params = { files = 300 },
  cluster = { writers = 1, readers = 2 },
  network = { latency = "50ms" },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    for _, reader in ipairs(c:readers()) do reader:kill{} end
    c:sleep("10s")
    writer:flush{ files = c.params.files, bytes = 100 }
    c:sleep("30s")
    c:readers()[1]:start()
    c:transfer_leader(writer) -- a follower forwards one command at a time
    c:sleep("5s")
    c:check(#c:manifest() == c.params.files, "only " .. #c:manifest() .. " files are registered after 5 s")
  end,
}
