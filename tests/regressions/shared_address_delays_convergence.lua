-- Two processes share the writer's DNS name, and only one has the files. With one attempt for each pull, every rescan
-- brings about half of those that are still missing.
return {
  name = "shared-address-delays-convergence",
  about = "No time limit applies to a file whose only holder shares its address.",
  cluster = { writers = 1, readers = 2, advertise = "name", config = { health_check_interval = 30,
    replication_retry_max_attempts = 1, replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local twin = c:add{ id = "writer-1" }
    c:wait(function() return twin:ready() end, "2m", "the twin joins")
    writer:hostile{ kind = "not-found-lie" }
    writer:flush{ files = 8, bytes = 100 }
    c:sleep("4m") -- Rescans reach their longest pause.
  end,
}
