-- A reader is down while retention deletes files. The log is truncated before it returns, so it receives only a
-- snapshot of the current manifest. That does not show which of its local files were deleted, so Arc keeps them, and
-- a query that lists the disk reads rows that are deleted everywhere else. `current` records deletions in the
-- manifest and in its snapshots.
return {
  name = "compaction-deletion-slept-through",
  about = "A reader that was down during deletions catches up from a snapshot and removes those files. "
    .. "Arc keeps them, from 27.01 on for up to 20 minutes, and queries read their rows.",
  params = { files = 12, deleted = 8 },
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  breaks = { ["phase2..arc-26.09"] = "no-resurrection", ["arc-27.01.."] = "callback-order" },
  source = "Fixed in 27.01: a sweep removes the files 15 to 20 minutes after the start "
    .. "(stale_local.go, staleLocalPass).",

  run = function(c)
    local reader = c:node("reader-3")
    local paths = c:flush{ files = c.params.files }
    c:settle("2m")
    reader:stop{}
    for row = 1, c.params.deleted do c:delete(paths[row]) end
    c:sleep("10m")
    c:truncate_log()
    c:sleep("5m")
    reader:start()
    c:settle("10m")
    c:sleep("1m")
  end,
}
