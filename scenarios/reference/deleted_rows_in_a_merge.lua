-- While a compactor writes its output, retention deletes one of the inputs. Arc never checks whether its inputs are
-- still current: the output is registered, and brings the deleted rows back.
return {
  name = "reference-deleted-rows-in-a-merge",
  about = "In Arc, a merge restores rows that were deleted while it ran. `current` abandons the merge if "
    .. "an input has changed.",
  params = { bytes = "2MiB" },
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",
  breaks = { ["phase2..arc-26.09"] = "merge-is-current" },
  source = "Fixed in 27.01: the commit checks the inputs (raft/compaction_commit.go, applyCommitCompaction).",

  run = function(c)
    local paths = c:flush{ files = 4, bytes = c.params.bytes }
    c:settle("1m")
    c:go(function() c:compact{ inputs = 4 } end)
    c:sleep("5ms")
    c:delete(paths[2])
    c:sleep("1m")
  end,
}
