-- Clients write to a random version of Arc, with random settings, under random faults. The run must end without a
-- failed assertion, and the clients must keep their pace.
local RELEASES = { "phase3", "26.05.1", "26.06.3", "arc", "26.09.2", "arc-26.09", "arc-27.01",
  "current" }

return {
  name = "clients-random",
  draw = function(_, rng)
    return {
      release = rng:pick(RELEASES),
      config = {
        ["wal.enabled"] = rng:chance(0.5),
        ["wal.sync_mode"] = rng:pick{ "fsync", "fdatasync", "async" },
        ["auth.enabled"] = rng:chance(0.5),
        ["ingest.max_buffer_age_ms"] = rng:pick{ 100, 5000, 60000 },
        ["ingest.max_buffer_size"] = rng:int(1000, 20000),
        shutdown_timeout = rng:int(5, 30),
      },
    }
  end,
  cluster = function(_, drawn)
    return { writers = 3, readers = 2, release = drawn.release, config = drawn.config }
  end,
  -- Arc loses and strands writes under these faults. The subject is the clients, not what becomes of their writes.
  expect = { properties = "report", judge = "current", at_most = { lost = "any", never_visible = "any" } },
  run = function(c)
    local clients = c:clients{ rate = "2/s", arrivals = "poisson", bytes = "1B..8KiB" }
    local others = c:clients{ rate = "6/min", measurement = "mem", on_sigterm = "leave" }
    c:every("1s..20s", function() others:write() end)
    c:at(c.rng:int(1, 120), function() others:stop() end)
    c:nemesis{ every = "2s..10s", until_ = 90 }
    c:sleep(90)
    local status = clients:status()
    c:check(status.writes > 100 and status.acknowledged + status.refused <= status.writes,
      "the clients fell behind, or counted a write twice")
  end,
}
