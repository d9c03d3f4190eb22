-- So many fetches share the writer's slow disk that each times out before its next piece. Retries without a pause would keep it so.
return {
  name = "overloaded-holder",
  about = "Pulls that time out without a byte are not repeated at once.",
  cluster = { writers = 1, readers = 2,
    config = { replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 2 } },
  storage = { read = "2MB/s" },
  closing = "short",
  run = function(c)
    c:node("writer-1"):flush{ files = 6, bytes = "1200KB" }
  end,
}
