-- Nodes that are between two attempts for a lost file have no work that the final checks should wait for.
return {
  name = "many-attempts-for-lost-files",
  about = "A cluster becomes quiescent although it retries a lost file for hours.",
  cluster = { readers = 1, config = { replication_retry_max_attempts = 300 } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    c.net:refuse("writer-1")
    local path = c:flush{}[1]
    c:sleep("100ms")
    c:node("writer-1"):remove(path)
  end,
}
