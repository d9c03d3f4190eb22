-- More files than the registrar's queue holds are flushed while there is no leader. What does not fit
-- is dropped with a counter, and never registered.
return {
  name = "reference-registrar-overflow",
  about = "In Arc, a long outage overflows the registration queue, and the dropped files are never registered. "
    .. "`current` registers every file that it accepts.",
  params = { files = 4200 },
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  expect = { at_most = { refused = 1 } }, -- `current` refuses the file that does not fit, which ends the flush.
  breaks = { ["arc..arc-26.09"] = "registers-all" },
  source = "Fixed in 27.01: the queue has no limit (registration_outbox.go, enqueueLocked).",

  run = function(c)
    local writer = c:node("writer-1")
    c.net:isolate(writer)
    writer:flush{ files = c.params.files, bytes = 16 }
    c.net:heal()
    c:sleep("2m")
  end,
}
