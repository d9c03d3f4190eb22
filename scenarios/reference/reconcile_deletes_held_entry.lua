-- The writer's disk loses one file. Both readers have a copy, so it could still be restored.
-- Arc's reconciliation checks only the origin's own disk and deletes the entry from the
-- manifest; the copies are then deleted as well. `current` asks the other nodes first, and keeps
-- an entry if any node has the file.
return {
  name = "reference-reconcile-deletes-held-entry",
  about = "In Arc, reconciliation deletes a file's entry when only the origin has lost its copy. `current` "
    .. "first asks whether a peer has it.",
  params = { readers = 2 },
  cluster = function(params)
    return {
      writers = 1,
      readers = params.readers,
      config = {
        ["reconciliation.enabled"] = true,
        ["reconciliation.manifest_only_dry_run"] = false,
        ["reconciliation.grace_window_seconds"] = 3600,
      },
    }
  end,
  closing = "short",
  limit = "12h",
  breaks = { ["arc.."] = "reconcile-conservative" },
  source = "Stays in 27.01: internal/reconciliation/sweep_manifest.go, sweepOrphanManifest, looks "
    .. "only at the local disk (read before the changes of #1214, which ask no peer on local "
    .. "storage).",

  run = function(c)
    local writer = c:node("writer-1")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    c:reconcile(writer)
    writer:remove(paths[2])
    c:reconcile(writer, { act = true })
    c:sleep("2h")
    c:reconcile(writer, { act = true })
    c:sleep("10s")
  end,
}
