-- A compactor's batch is committed, but the compactor dies before it learns of that and removes its completion file.
-- Then retention deletes the output. Arc tracks its registrations only in memory: after the restart it reads the
-- completion file and registers the output again, so a deleted file is back in the manifest. `current` checks in its
-- manifest whether the job is done.
return {
  name = "compaction-restart-registers-once",
  about = "A compactor restarts after its output was registered and deleted. It does not register the output "
    .. "again; `arc` does, although no node has the file.",
  params = { inputs = 4 },
  cluster = { writers = 1, readers = 1, compactors = 1 },
  network = { latency = "2ms..3ms" },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "scenario-check" },
  source = "Fixed in 27.01: a job whose inputs are gone is not staged again (raft/compaction_commit.go, "
    .. "applyStageCompaction).",

  run = function(c)
    local compactor = c:node("compactor-1")
    c:flush{ files = c.params.inputs, bytes = "20KiB" }
    c:settle("2m")
    local output
    local function is_committed()
      for _, row in ipairs(c:manifest()) do
        if row.origin_node_id == "compactor-1" then output = row.path end
      end
      return output ~= nil
    end
    c:go(function() c:compact{ inputs = c.params.inputs } end)
    c:wait(is_committed, "1m", "the batch is committed")
    compactor:kill{ host = false }
    c:sleep("5s")
    c:delete(output)
    c:sleep("5s")
    compactor:start()
    c:sleep("1m")
    for _, row in ipairs(c:manifest()) do
      c:check(row.path ~= output, "the deleted output is registered again")
    end
    c:settle("5m")
  end,
}
