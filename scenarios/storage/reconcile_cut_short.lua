-- Reconciliation runs end early: the listing hangs, a peer answers slowly, the node is stopped. Each reports its reason
-- and deletes nothing, and none blocks the next run. While one is in progress, no second one starts.
local reconcile = require("_reconcile")

reconcile.cluster.config["reconciliation.per_prefix_timeout_seconds"] = 1
reconcile.cluster.config["reconciliation.max_run_duration_seconds"] = 2

local function check_end(c, node, reason)
  local run = c:reconcile(node, { act = true })
  c:check(run.reason == reason and run.deleted == 0, ("%s with %d deleted, not %s"):format(run.reason, run.deleted, reason))
end

return {
  name = "storage-reconcile-cut-short",
  about = "Reconciliation runs are ended by timeouts and by a shutdown. They delete nothing, and do not block the next run.",
  cluster = reconcile.cluster,
  closing = "short",
  expect = { lost = 2 },

  run = function(c)
    local writer = c:node("writer-2")
    reconcile.ripe_orphans(c, writer)
    writer:disk{ stuck = "1500ms" }
    check_end(c, writer, "list_timeout")
    c:sleep("5s")

    c.net:link(writer, "reader-1", { latency = "700ms" })
    c:at(c:now() + 1, function() check_end(c, writer, "running") end)
    check_end(c, writer, "run_timeout")
    c.net:heal()
    c:sleep("5s")
    c:check(c:reconcile(writer, { act = true }).deleted == 2, "a run that was cut short hinders the next")

    reconcile.ripe_orphans(c, writer)
    c.net:link(writer, "reader-1", { latency = "300ms" })
    c:at(c:now() + 0.1, function() writer:stop{} end)
    check_end(c, writer, "cancelled")
    c.net:heal()
    c:wait(function() return not writer:up() end, "1m", "the writer stops")
    writer:start()
  end,
}
