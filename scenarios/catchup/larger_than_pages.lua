-- The manifest has more entries than one page of the walk, and the queue is short. The walk has to pause, wait for
-- room, and resume after the right key across page boundaries, while new files arrive. Each file is pulled once, none
-- is skipped, and a restarted node that has all files is ready quickly.
return {
  name = "catchup-larger-than-pages",
  about = "A new reader with a small queue catches up on a manifest of several pages. It fetches every file "
    .. "exactly once.",
  phase = 4,
  params = { files = 2300 },
  cluster = { writers = 1, readers = 1,
    config = { replication_queue_size = 8, replication_catchup_queue_high_water = 0.5 } },
  closing = "short",
  breaks = { phase3 = "scenario-check" },
  limit = "2h",

  run = function(c)
    c:flush{ files = c.params.files, bytes = 512 }
    c:settle("30m")
    local fresh = c:add{ role = "reader" }
    c:go(function()
      c:wait(function() return fresh:status().entries_walked > 0 or fresh:ready() end, "30m", "catch-up has begun")
      fresh:query{} -- its own count of what it lacks goes over all pages
    end)
    c:flush{ files = 5, every = "500ms" }
    c:wait(function() return fresh:ready() end, "30m", "catch-up has finished")
    local status, stats = fresh:status(), fresh:stats()
    c:check(status.entries_walked >= c.params.files, "only " .. status.entries_walked .. " entries were walked")
    c:check(fresh:holds_all(), "the reader is ready, but files are missing")
    c:check(stats.pulled <= c.params.files + 5, "files were pulled twice")
    c:check(status.catchup_dropped == 0, "the walk overran its own queue by " .. status.catchup_dropped)
    fresh:restart{ down = "1s" }
    local began_s = c:now()
    c:wait(function() return fresh:ready() end, "5m", "the restarted reader is ready")
    c:metric("ready-after-restart", c:now() - began_s)
    c:check(fresh:stats().pulled == stats.pulled, "files already on disk were pulled again")
  end,
}
