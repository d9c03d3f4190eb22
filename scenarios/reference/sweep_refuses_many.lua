-- A reader is down while retention deletes most of its files, and then catches up from a snapshot. Arc 27.01 sweeps
-- such copies, unless they are at least 1000 and over half of the node's files: a manifest that a recovery has rolled
-- back looks the same. The operator must then raise stale_local_sweep_max_fraction.
return {
  name = "reference-sweep-refuses-many",
  about = "Even in Arc 27.01, a node that missed the deletion of most of its files keeps them.",
  params = { files = 1200, deleted = 1000 },
  cluster = function(params)
    return { writers = 1, readers = 2, files = { count = params.files, bytes = "1KiB" } }
  end,
  closing = "short",
  breaks = { ["arc-26.09.."] = "no-resurrection" },
  source = "Stays in 27.01: stale_local.go, staleLocalPass, refuses such a pass.",

  run = function(c)
    local reader = c:node("reader-1")
    local paths = reader:files{ limit = c.params.deleted }
    reader:stop{}
    for _, path in ipairs(paths) do c:delete(path) end
    c:truncate_log()
    reader:start{}
    c:sleep("1m")
  end,
}
