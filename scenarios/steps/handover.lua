-- A hand-over that is small enough for `sweep --each-step`. A writer stops right after a flush, so it must register its
-- files and serve them to its peers before its volume is lost. A crash meanwhile can destroy both files, so the sweep
-- needs `--at-most lost=2`.
return {
  name = "steps-handover",
  about = "A writer on a scratch volume is replaced right after a flush. It hands over its files, and the new pod becomes ready.",
  breaks = { ["arc-26.09.."] = "keeps-majority" },
  source = "Stays in 27.01: coordinator.go, Stop.",
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ files = 2, bytes = "4KiB" }
    local successor = writer:replace{ identity = "new", volume = "lost", grace = "2m" }
    -- A crash during the hand-over can lose a file, and the new pod waits five minutes for that.
    c:wait(function() return successor:ready() end, "10m", "the new pod becomes ready")
    c:settle()
  end,
}
