-- A snapshot shows a merge as the deletion of its sources and the registration of a new file.
return {
  name = "snapshot-merges-required-files",
  about = "A starting node waits for the merged file if a snapshot replaces the files that it was waiting for.",
  cluster = { writers = 1, readers = 4, files = { count = 2, bytes = "32MiB" } },
  closing = "short",
  run = function(c)
    local peers = c:nodes()
    local reader = c:add{ role = "reader", config = { replication_retry_max_attempts = 10 } }
    c:check(c:wait_event("walk-end", { node = reader }), "the walk does not end")
    c.net:link(reader, peers, { loss = 1 })
    local merged = c:compact{ inputs = 2 }
    c:flush{ files = 3, bytes = 100, every = "50ms" }
    c:truncate_log{ wait = false }
    c:sleep("200ms")
    c.net:heal()
    c:check(c:wait_event("snapshot-installed", { node = reader, timeout = "5s" }), "the reader needs no snapshot")
    c:check(c:wait_event("ready", { node = reader }), "the reader does not become ready")
    c:check(reader:query().missing == 0, "the reader is ready without the rows of " .. merged)
  end,
}
