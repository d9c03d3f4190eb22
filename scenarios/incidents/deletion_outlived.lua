-- ScyllaDB #4277, and #3560. A node that was down for longer than deletions are remembered (ten days there)
-- brings the deleted data back when it returns: it alone still has it, and repair carries it to the rest.
--
-- Here: a node is down while its files are deleted, the grace period passes, and the log is truncated twice. When it
-- returns, anti-entropy is run on it at once. The deleted files must be removed from its disk, and must not reappear on
-- another node or in the manifest.
return {
  name = "incident-deletion-outlived",
  about = "A node that was down during deletions and snapshots does not bring the deleted files back.",
  params = { down = "2h", files = 20 },
  cluster = { writers = 1, readers = 2, config = { ["reconciliation.enabled"] = true } },
  closing = "short",
  limit = "4h",
  breaks = { arc = "no-resurrection" },

  run = function(c)
    local sleeper = c:node("reader-2")
    local paths = c:flush{ files = c.params.files }
    c:settle("1m")
    sleeper:stop{}
    for index = 1, c.params.files / 2 do c:delete(paths[index]) end
    c:sleep("10m")
    c:truncate_log()
    c:flush{ files = 5 }
    c:sleep(c.params.down)
    c:truncate_log()
    sleeper:start{}
    c:wait(function() return sleeper:ready() end, "5m", "the reader is ready again")
    c:reconcile(sleeper, { act = true })
    c:sleep("15m")
    for index = 1, c.params.files / 2 do
      for _, node in ipairs(c:nodes{}) do
        c:check(not node:has(paths[index]), paths[index] .. " is back on " .. node.id)
      end
    end
    c:check(#c:manifest() == c.params.files / 2 + 5, "the manifest has the wrong number of entries")
  end,
}
