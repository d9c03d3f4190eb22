-- A node without catch-up replaces no copy until it has reached a leader's commit index. Its pull of a damaged file
-- then fails without asking a peer, which does not violate asks-every-peer.
return {
  name = "repair-without-catch-up-waits",
  about = "A node without catch-up repairs a damaged file once it has a leader.",
  cluster = { writers = 1, readers = 1,
    config = { replication_catchup_enabled = false, replication_retry_max_attempts = 1 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c.net:partition(writer, reader, { for_ = "10s" })
    c:wait(function() return not c:leader() end, "5s", "the leader steps down")
    c:sleep("3s")
    reader:corrupt(path)
    reader:scrub()
    c:sleep("10s")
    c:wait(function() return reader:holds_all() end, "5m", "the file is repaired")
  end,
}
