-- A writer of `arc-26.09` registers one file at a time, and over a long line it falls behind. Its stop registers what
-- is still queued in batches, and has 4 s for that. There is more than one batch takes.
return {
  name = "mixed-last-batches",
  about = "A writer of `arc-26.09` that stops with more than a batch of queued registrations registers them all.",
  params = { files = 1200 },
  cluster = { writers = 2, readers = 0, release = "arc-26.09" },
  network = { latency = "50ms" },
  closing = "short",
  expect = { accept = { "arc-26.09" } },

  run = function(c)
    local writer = c:node("writer-2")
    writer:flush{ files = c.params.files, bytes = 100 }
    c:check(#c:manifest() < 100, "few registrations are queued: nothing is shown")
    writer:stop{}
    c:check(#c:manifest() == c.params.files, "only " .. #c:manifest() .. " files are registered")
    writer:start()
  end,
}
