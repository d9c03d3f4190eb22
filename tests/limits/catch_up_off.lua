-- A new pod reports ready before it has the existing files, so the rollout stops the last holder too soon. With
-- catch-up, the same rollout loses nothing.
return {
  name = "limit-catch-up-off",
  about = "Without catch-up, a rollout that replaces the volumes loses files.",
  cluster = { writers = 1, readers = 2, config = { replication_catchup_enabled = false } },
  closing = "short",
  run = function(c)
    c:flush{ bytes = "1MiB" }
    c:settle()
    c.net:link("all", "all", { bandwidth = "200kbit/s" })
    c:rotate{ volume = "lost", grace = "10s", start_delay = "1s" }
  end,
}
