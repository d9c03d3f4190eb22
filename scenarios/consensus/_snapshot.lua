-- What the stories of damaged snapshots share.
local snapshot = {}

snapshot.unreadable = { "flip", "truncate", "unfinished" }
snapshot.readable = { "bad_path", "null_entry", "bad_field" }

-- Files, some of them deleted, and a log that is cut behind them: only snapshots tell of them.
function snapshot.fill(c)
  local paths = c:flush{ files = 8, bytes = "2KiB" }
  c:settle("1m")
  c:delete(paths[1])
  c:truncate_log()
  c:sleep("1s")
  return paths
end

return snapshot
