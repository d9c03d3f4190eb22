-- The host loses power while files are pulled and flushed; unsynced data is lost, or torn and followed by garbage. A
-- node that trusted names or sizes would keep damaged files. So a file is synced before it is published under its name;
-- any other file is missing afterwards, and is fetched again.
return {
  name = "storage-torn-writes",
  about = "Readers and writers lose power while they write files. A torn file is never treated as complete.",
  phase = 2,
  params = { rounds = 4 },
  cluster = { writers = 2, readers = 3 },
  closing = "short",
  limit = "2h",
  breaks = { arc = "crash-durable" },

  run = function(c)
    c.net:link("all", "all", { bandwidth = "20Mbit/s" }) -- so that bodies are under way when the power goes
    for round = 1, c.params.rounds do
      local victim = round % 2 == 0 and c:node("writer-2") or c:node("reader-1")
      victim:disk{ torn = 1 }
      c:go(function() c:node("writer-1"):flush{ files = 8, bytes = "1MiB..2MiB", every = "50ms" } end)
      if victim.role == "writer" then
        c:go(function() victim:flush{ files = 5, bytes = "10KiB..2MiB", every = "50ms" } end)
      end
      c:sleep("100ms..700ms")
      c:wait(function() return victim:stats().inflight_count > 0 end, "10s", "a pull is in progress")
      c:sleep("1ms..5ms")
      victim:kill{ host = true }
      c:sleep("1s..5s")
      victim:disk{}
      victim:start{}
      c:wait(function() return victim:ready() end, "5m", victim.id .. " is ready")
      for _, entry in ipairs(c:manifest()) do
        if victim:sha256(entry.path) then
          c:check(victim:has(entry.path) or not victim:ready(), victim.id .. " is ready with a torn file: " .. entry.path)
        end
      end
      c:sleep("2m")
    end
  end,
}
