-- A reader restarts while it is isolated, so no leader can confirm how far the log goes. Its
-- barrier times out and catch-up walks the manifest that it has. The node reports a degraded
-- view, and is not ready until a later barrier succeeds. Then the leader is restarted too,
-- and has to pass its own barrier.
return {
  name = "catchup-barrier-timeout",
  about = "Catch-up begins although its barrier timed out, but the reader is not ready before a later barrier "
    .. "passes: its manifest may be old.",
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
    c:check(reader:status().completed_at ~= 0, "the walk did not go on after the time-out")
    c:check(not reader:ready(), "ready with a view that nobody confirmed")
    c.net:heal()
    c:wait(function() return reader:ready() end, "3m", "a later barrier did not make it ready")
    c:check(reader:holds_all(), "ready without the files written while it was down")

    writer:restart{}
    c:wait(function() return writer:ready() end, "3m", "the former leader did not become ready")
    c:settle("2m")
  end,
}
