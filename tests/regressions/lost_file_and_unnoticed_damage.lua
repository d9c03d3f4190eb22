-- Rescans for a lost file go on for ever, and do not find damage to another file. The final checks must not wait for
-- them to repair it, and then blame a node that is in the middle of such a rescan.
return {
  name = "lost-file-and-unnoticed-damage",
  about = "A cluster with a lost file and unnoticed damage becomes quiescent.",
  cluster = { readers = 1, config = { max_staleness = "4s", replication_retry_max_attempts = 8 } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local damaged = c:flush{}[1]
    c:settle()
    c.net:refuse(writer)
    local lost = c:flush{}[1]
    c:sleep("100ms")
    writer:remove(lost)
    reader:corrupt(damaged)
  end,
}
