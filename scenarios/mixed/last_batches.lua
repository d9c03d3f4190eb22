-- A writer of `arc-26.09` registers one file at a time, and falls behind on a high-latency link. When it stops, it has
-- 4 s to register the queued files in batches. Here they need more than one batch.
return {
  name = "mixed-last-batches",
  about = "A writer of `arc-26.09` stops with more queued registrations than fit in one batch. It registers all of them.",
  params = { files = 1200 },
  cluster = { writers = 2, readers = 0, release = "arc-26.09" },
  network = { latency = "50ms" },
  closing = "short",
  expect = { accept = { "arc-26.09" } },

  run = function(c)
    local writer = c:node("writer-2")
    writer:flush{ files = c.params.files, bytes = 100 }
    c:check(#c:manifest() < 100, "few registrations are queued, so the run proves nothing")
    writer:stop{}
    c:check(#c:manifest() == c.params.files, "only " .. #c:manifest() .. " files are registered")
    writer:start()
  end,
}
