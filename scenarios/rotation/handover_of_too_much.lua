-- A stopping writer has twice as much as its link can carry before `shutdown_timeout`. Its readers could fetch all files
-- at once, and then none would be complete. The link can carry nine, and most of these must be saved.
return {
  name = "rotation-handover-of-too-much",
  about = "A handover that cannot save every file completes as many as it can.",
  cluster = { writers = 1, readers = 6, config = { shutdown_timeout = 10 } },
  network = { bandwidth = "100Mbit/s" },
  closing = "short",
  expect = { lost = 15 },

  run = function(c)
    c:flush{ files = 20, bytes = "12MiB" }
    c:node("writer-1"):stop{ volume = "lost" }
  end,
}
