-- A disk hangs for a minute or more: first a reader's, then the origin's while it serves. Waiting loses nothing;
-- fetches from the stuck origin time out and go to the other reader. A node that is stopped meanwhile stops in
-- time, because every wait for the disk has a limit. The origin is not the leader then: a leader commits nothing
-- while its own log cannot be written.
return {
  name = "storage-stuck-disk",
  about = "A stuck disk delays only its own node. Peers fetch from other nodes, and a graceful stop still finishes in time.",
  phase = 3,
  params = { stuck = "1m" },
  cluster = { writers = 1, readers = 3, config = { replication_fetch_timeout_ms = 5000 } },
  closing = "short",

  run = function(c)
    local writer, reader, other = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    reader:disk{ stuck = c.params.stuck }
    local paths = c:flush{ files = 10, bytes = "10KiB..100KiB", every = "100ms" }
    c:sleep("5s")
    c:check(not reader:has(paths[10]), "the disk was not stuck, so the run proves nothing")
    for _, path in ipairs(paths) do c:check(other:has(path), "another reader waits for " .. path) end
    c:settle("5m")

    reader:stop{}
    local late = c:flush{ files = 3 }
    c:settle("1m")
    c:transfer_leader(other)
    writer:disk{ stuck = "2m" }
    reader:start{}
    c:wait(function() return reader:ready() end, "90s", "the reader is ready despite the stuck origin")
    for _, path in ipairs(late) do c:check(reader:has(path), "the reader is ready without " .. path) end

    other:disk{ stuck = "5m" }
    c:sleep("1s")
    local began_s = c:now()
    other:stop{ grace = "30s" }
    -- The node cannot store the new leader's term, so it keeps its vote available until shutdown_timeout.
    c:check(c:now() - began_s < 30, "a stop waited " .. c:now() - began_s .. " s for a stuck disk")
    other:disk{}
    other:start{}
    c:settle("10m")

    c:transfer_leader(writer)
    reader:disk{ stuck = "5m" }
    local waiting = c:flush{ files = 1 }[1]
    c:wait(function() return other:has(waiting) end, "10s", "the other reader pulls")
    reader:stop{ grace = "30s" } -- with a call that its disk has not answered
    reader:disk{}
    reader:start{}
    c:settle("10m")
  end,
}
