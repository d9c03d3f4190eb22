-- A reader restores a snapshot while its scrub checks a damaged copy, and reports the damage to a stopping writer.
-- The disks are slow, so that checking that copy takes 1 s, and verifying all files at least 8 s.
return {
  name = "snapshot-during-a-scrub",
  about = "Damage that is found across a snapshot restore makes a stop wait for verification.",
  cluster = { writers = 1, readers = 2, leader = "writer-1" },
  storage = { read = "256KiB/s" },
  closing = "short",
  expect = { may_have_no_effect = { "n:memory" } },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    -- A process that starts after a memory fault shares no manifest entries with other simulated nodes.
    reader:memory{ fail = 1 }
    reader:memory{}
    reader:stop{}
    reader:start()
    c:settle("1m")
    local path = writer:flush{ bytes = "256KiB" }[1]
    local paths = writer:flush{ files = 64, bytes = "64KiB" }
    c:settle("2m")
    reader:corrupt(path)
    c.net:isolate(reader)
    c:delete(paths[2])
    c:truncate_log()
    local stops = c:now() + 0.9
    c:go(function() reader:scrub() end)
    c:sleep("10ms")
    c.net:heal()
    local restored = c:wait_event("snapshot-installed", { node = reader, timeout = "900ms" })
    c:check(restored ~= nil, "the reader has not restored a snapshot")
    c:sleep(math.max(0, stops - c:now()))
    local began = c:now()
    writer:stop{}
    c:check(c:now() - began > 4, "the stop did not wait for the verification")
    writer:start()
  end,
}
