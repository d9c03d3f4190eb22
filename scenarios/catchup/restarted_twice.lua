-- A reader that lost its disk is killed during catch-up, restarts, and is stopped during the next catch-up. Each
-- process walks the manifest once, from the start. Files that earlier processes published are not fetched again; their
-- staged files are abandoned. Only the third process finishes the walk and becomes ready.
return {
  name = "catchup-restarted-twice",
  about = "A reader is restarted twice during catch-up. It keeps the files that it has fetched, and is "
    .. "ready only when it has all of them.",
  phase = 3,
  params = { files = 120 },
  network = { bandwidth = "50Mbit/s" },
  cluster = { writers = 1, readers = 2, config = { replication_pull_workers = 2 } },
  closing = "short",
  breaks = { arc = "scenario-check", phase3 = "query-complete" },

  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = c.params.files, bytes = "64KiB" }
    c:settle("5m")
    local before = reader:stats().body_bytes
    reader:kill{}
    reader = reader:replace{ identity = "stable", volume = "lost", grace = 0 }
    local held = 0
    for life = 1, 2 do
      c:wait(function() return reader:up() and #reader:files() > held + 10 end, "2m", "process " .. life .. " has pulled files")
      c:check(not reader:ready(), "ready with " .. #reader:files() .. " files")
      if life == 1 then reader:kill{ host = false } else reader:stop{} end
      held = #reader:files()
      for _, path in ipairs(reader:files()) do c:check(reader:has(path), "a part of " .. path .. " is visible") end
      c:sleep("1s..5s")
      reader:start{}
    end
    c:wait(function() return reader:ready() end, "5m", "the third process is ready")
    c:check(reader:holds_all(), "the reader is ready, but files are missing")
    local stats = reader:stats()
    c:check(stats.body_bytes - before <= (c.params.files + 2 * 2) * 65536, "files already on disk were fetched again")
    c:check(reader:status().entries_walked == c.params.files, "walked " .. reader:status().entries_walked .. " entries")
  end,
}
