-- A reader restarts while it is isolated, so no leader can confirm how far the log goes. Its
-- barrier times out and catch-up walks the manifest that it has. The node reports a degraded
-- view, and is not ready until a later barrier succeeds. Then the leader is restarted too,
-- and has to pass its own barrier.
return {
  name = "catchup-barrier-timeout",
  about = "A reader restarts while isolated, so its barrier times out. Catch-up runs anyway, but the reader "
    .. "is not ready until a later barrier succeeds.",
  phase = 3,
  params = { files = 20 },
  cluster = {
    writers = 1,
    readers = 2,
    config = { replication_catchup_barrier_timeout_ms = 2000 },
  },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = c.params.files }
    c:settle("1m")

    reader:stop{}
    c:flush{ files = c.params.files }
    c.net:isolate(reader)
    reader:start{}
    c:sleep("40s") -- it waits 30 s for a leader, then starts the barrier
    c:check(reader:up(), "the reader did not survive the wait")
    c:check(reader:status().completed_at ~= 0, "catch-up did not continue after the timeout")
    c:check(not reader:ready(), "the reader is ready with an unconfirmed manifest")
    c.net:heal()
    c:wait(function() return reader:ready() end, "3m", "the reader is ready after a later barrier")
    c:check(reader:holds_all(), "the reader is ready without the files written while it was down")

    writer:restart{}
    c:wait(function() return writer:ready() end, "3m", "the former leader is ready")
    c:settle("2m")
  end,
}
