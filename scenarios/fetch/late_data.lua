-- A reader times out on one peer and asks another. Then the first peer's bytes arrive seconds late, and its close later
-- still. By then the reader's workers are busy with other files, and since handles are reused at once, the late bytes
-- belong to a handle number that a new connection now has.
return {
  name = "fetch-late-data",
  about = "Data arrives after its fetch has timed out and the connection handle was reused. It never ends "
    .. "up in another file.",
  phase = 3,
  params = { rounds = 5 },
  cluster = { writers = 1, readers = 3, config = { replication_fetch_timeout_ms = 2000 } },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    for _ = 1, c.params.rounds do
      reader:restart{ down = "1s" } -- it forgets the writer's timeout, and asks the writer first again
      c:settle("1m")
      -- A peer that has not answered a heartbeat yet would be asked last.
      a:capture{ type = "HeartbeatAck", from = writer }
      c:sleep("100ms") -- That answer arrives.
      c.net:reuse_handles(true)
      c.net:late(writer, reader, "2500ms")
      -- The others are slow, so that the reader's four workers have a second's work with each file.
      c.net:link({ "reader-2", "reader-3" }, reader, { bandwidth = "50kB/s", oneway = true })
      local paths
      c:go(function() paths = c:flush{ files = 32, bytes = "20kB" } end)
      a:capture{ type = "FetchFileAck", from = writer }
      local before = reader:stats()
      c:sleep("2500ms") -- now that ack arrives, and its body
      local stats = reader:stats()
      c:check(stats.queue_depth > 0 and stats.pulled > before.pulled, "the workers are not busy with other files")
      c:sleep("5s")
      c:check(reader:has(paths[1]), "no other peer was asked after the timeout")
      c.net:heal()
      c:settle("2m")
      c:check(reader:stats().checksum_mismatch == 0, "late bytes got into another file")
    end
  end,
}
