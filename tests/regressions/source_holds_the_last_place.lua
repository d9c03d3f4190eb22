-- A reader has downloaded part of a file when that file is merged. The partial source holds the only place, and the merged
-- file needs that place, because it takes several pulls.
return {
  name = "source-holds-the-last-place",
  about = "The partial download of a merge's source gives up its place to the merged file.",
  cluster = { writers = 1, readers = 2, limits = { partial_files = 1 },
    config = { replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 1 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    for _, id in ipairs{ "writer-1", "reader-1" } do c.net:link(id, reader, { bandwidth = "50KB/s" }) end
    c:flush{ files = 2, bytes = "400KiB" }
    c:sleep("3s")
    c.net:isolate(reader, { for_ = "15s" }) -- The pulls end, and only the partial file stays.
    c:sleep("3s")
    c:compact{ inputs = 2 }
    c:sleep("80s")
    c:check(reader:holds_all(), "the merged file has not arrived")
  end,
}
