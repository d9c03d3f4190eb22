-- A reader restores a snapshot while its slow disk holds up the report of a wrong checksum. The snapshot replaces every
-- manifest entry with an equal one.
return {
  name = "snapshot-during-a-report",
  about = "A holder verifies a reported copy although it restores a snapshot meanwhile.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  expect = { may_have_no_effect = { "n:memory" } },
  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    -- A process that starts after a memory fault shares no manifest entries with other simulated nodes.
    reader:memory{ fail = 1 }
    reader:memory{}
    reader:stop{}
    reader:start()
    c:settle("1m")
    local paths = writer:flush{ files = 2, bytes = 1000 }
    c:settle("1m")
    local rogue = c:attacker{ member = writer }
    rogue:send(reader, { type = "FetchFile", path = paths[1] }) -- Only a holder that has served a file takes reports.
    c:sleep("1s")
    reader:corrupt(paths[1])
    reader:disk{ slow = "3s" }
    c:go(function() rogue:send(reader, { type = "FetchFile", path = paths[1], byte_offset = 1000 }) end)
    c:sleep("10ms")
    c.net:isolate(reader)
    c:delete(paths[2])
    c:truncate_log()
    c.net:heal()
    c:sleep("2s")
    reader:disk{}
    local restored = c:wait_event("snapshot-installed", { node = reader, timeout = "1s" })
    c:check(restored ~= nil, "the reader has not restored a snapshot")
    c:wait(function() return reader:has(paths[1]) end, "1m", "the copy is repaired")
  end,
}
