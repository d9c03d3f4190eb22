-- A reader has downloaded part of a file when that file is merged. The merged file arrives later, without any further log
-- entry, and the partial file must go then.
return {
  name = "partial-of-a-source",
  about = "The partial download of a merge's source is removed when the merged file arrives.",
  cluster = { writers = 1, readers = 2,
    config = { replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 1 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    for _, id in ipairs{ "writer-1", "reader-1" } do c.net:link(id, reader, { bandwidth = "300KB/s" }) end
    c:flush{ files = 2, bytes = "2MiB" }
    c:sleep("10s")
    c:compact{ inputs = 2 }
    c:sleep("10s")
    c.net:heal()
    c:sleep("5m")
  end,
}
