-- The only copy of a file is on a node that is down, so the cluster cannot know whether the file is lost. A new pod
-- that became ready at once would answer without rows that may be back a minute later; one that waited forever might
-- wait for a destroyed host. So it waits five minutes, and pulls the file whenever it reappears.
return {
  name = "catchup-only-where-nobody-is",
  about = "The only copy of a file is on a stopped node. A new reader waits five minutes before it is ready "
    .. "without the file, and fetches it when that node returns.",
  params = { files = 10 },
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  breaks = { arc = "converges", phase3 = "query-complete", phase2 = "query-complete" },
  limit = "2h",

  run = function(c)
    local paths = c:flush{ files = c.params.files, bytes = "20KiB" }
    c:settle("1m")
    local holder, only = c:node("reader-3"), paths[4]

    local function fresh_pod(away_s)
      holder:kill{ host = false }
      for _, node in ipairs(c:nodes{}) do
        if node:up() and node:has(only) then node:remove(only) end
      end
      local fresh, began = c:add{ role = "reader" }, c:now()
      c:wait(function() return fresh:ready() or c:now() - began >= away_s end, "1h", "the reader is ready, or the holder is due back")
      if not fresh:ready() then holder:start() end
      c:wait(function() return fresh:ready() end, "2m", "the new reader is ready")
      return fresh, c:now() - began
    end

    local fresh, took_s = fresh_pod(180)
    c:check(took_s >= 180 and fresh:has(only), "ready after " .. took_s .. " s without a file whose holder was only down")

    fresh, took_s = fresh_pod(3600)
    c:metric("ready without it after, s", took_s)
    c:check(took_s > 290 and took_s < 420, "ready after " .. took_s .. " s")
    c:check(fresh:status().catchup_failed == 1, "the reader does not report the missing file")
    holder:start()
    c:wait(function() return fresh:has(only) end, "5m", "the reader has pulled the file from the restarted holder")
    c:check(fresh:status().catchup_failed == 0, "the reader has the file and counts it as missing")
  end,
}
