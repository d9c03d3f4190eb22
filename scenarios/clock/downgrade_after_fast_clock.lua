-- A pod joins while its clock is four minutes fast, which is within the tolerance; then the clock is corrected.
-- Later the pod is gracefully rolled back to `arc`. Its peers accept only a leave notice that is newer than the
-- pod's join, and without one they admit no older release under that name. So a pod that finds its own member record
-- dated in the future has to join again.
return {
  name = "clock-downgrade-after-fast-clock",
  about = "A pod that joined with a fast clock can still be rolled back to `arc` after its clock is corrected.",
  params = { fast = "4m" },
  cluster = { writers = 2, readers = 2, release = "current" },
  closing = "short",
  expect = { accept = { "arc" } },

  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 2 }
    c:settle("1m")
    reader:clock{ skew = c.params.fast }
    reader:restart{ down = "2s" }
    c:wait(function() return reader:ready() end, "1m", "the reader is ready again")
    c:sleep("30s")
    reader:clock{}
    c:sleep("10s")
    reader:restart{ down = "2s", release = "arc" }
    c:sleep("10s")
    local path = c:flush{ files = 1 }[1]
    c:sleep("1m")
    c:check(reader:has(path), "the downgraded pod is not admitted")
  end,
}
