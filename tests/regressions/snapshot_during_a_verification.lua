-- A reader restores a snapshot while it verifies a damaged copy for a stopping writer. The snapshot replaces every
-- manifest entry with an equal one. Reading a large file takes 12 s.
return {
  name = "snapshot-during-a-verification",
  about = "A copy that fails its verification is fetched again after a snapshot restore.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  storage = { read = "16KiB/s" },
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
    local small = writer:flush{ bytes = 100 }
    local paths = writer:flush{ files = 4, bytes = "192KiB" }
    c:settle("10m")
    c:sleep("1s")
    for _, path in ipairs(paths) do reader:corrupt(path) end
    writer:stop{}
    writer:start()
    c:sleep("2s")
    c.net:isolate(reader)
    c:delete(small[1])
    c:truncate_log()
    c.net:heal()
    local restored = c:wait_event("snapshot-installed", { node = reader, timeout = "3s" })
    c:check(restored ~= nil, "the reader has not restored a snapshot")
    c:sleep("90s")
    c:check(reader:stats().pulled > #small + #paths, "the damaged copy was not fetched again")
    reader:scrub()
    c:sleep("5m")
  end,
}
