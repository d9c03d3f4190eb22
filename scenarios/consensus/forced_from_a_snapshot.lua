-- A long-running cluster has most of its manifest, and its member list, in a snapshot. A survivor
-- that forces a new cluster has to load the snapshot and then apply any later entries. The second
-- time there are no later entries.
return {
  name = "consensus-forced-from-a-snapshot",
  about = "A new cluster is forced from a snapshot, with and without later log entries. It keeps its manifest and its members.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local survivor = c:node("reader-1")
    local function force()
      local before = c:manifest()
      for _, n in ipairs(c:nodes{}) do n:kill{ host = false } end
      survivor:start{ force_new_cluster = true }
      c:wait(function() return survivor:ready() end, "30s", "the survivor is ready on its own")
      c:check(#c:manifest() == #before, "the forced cluster has " .. #c:manifest() .. " files of " .. #before)
      for _, n in ipairs(c:nodes{ up = false }) do n:start() end
      c:wait(function() return #c:nodes{ votes = true } == 3 end, "1m", "the others vote again")
      c:settle("1m")
    end
    local paths = c:flush{ files = 5, bytes = "1KiB" }
    c:settle("1m")
    c:truncate_log()
    c:delete(paths[1])
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    force()
    c:truncate_log()
    force()
  end,
}
