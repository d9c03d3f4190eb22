-- A reader without catch-up starts while no leader can be elected, so its recovery keeps asking for the log index.
return {
  name = "reader-asks-without-a-leader",
  about = "A node does not count as idle while its recovery waits for the log index.",
  cluster = { writers = 2, readers = 1, config = { replication_catchup_enabled = false } },
  closing = "short",
  run = function(c)
    for _, node in ipairs(c:nodes()) do node:kill() end
    c:node("reader-1"):start()
    c:sleep("3s")
    c:check(not c:leader(), "the reader has found a leader")
  end,
}
