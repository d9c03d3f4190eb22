-- Helpers for the scenarios about damaged snapshots.
local snapshot = {}

snapshot.unreadable = { "flip", "truncate", "unfinished" }
snapshot.readable = { "bad_path", "null_entry", "bad_field" }

-- Writes files, deletes one and truncates the log, so that only snapshots record them.
function snapshot.fill(c)
  local paths = c:flush{ files = 8, bytes = "2KiB" }
  c:settle("1m")
  c:delete(paths[1])
  c:truncate_log()
  c:sleep("1s")
  return paths
end

return snapshot
