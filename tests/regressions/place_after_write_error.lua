-- A write error discarded a resumed download, but its pull still counted against `partial_files`.
-- Other slow downloads kept waiting for that place, and failed without asking the peer.
return {
  name = "place-after-write-error",
  about = "A download that loses its partial file lets another download keep one.",
  cluster = { writers = 1, readers = 1, limits = { partial_files = 1 },
    config = { replication_fetch_timeout_ms = 2000 } },
  network = { bandwidth = "100kB/s" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:node("writer-1"):flush{ files = 2, bytes = "1MB" }
    for _ = 1, 2 do
      assert(c:wait_event("pull-end", { node = reader }))
    end
    c:node("writer-1"):flush{ bytes = "1MB" }
    assert(c:wait_event("pull-begin", { node = reader }))
    c:sleep("700ms") -- The new pull has one attempt left, and the resumed one has two.
    reader:disk{ write_error = 1 }
    c:sleep("5s")
  end,
}
