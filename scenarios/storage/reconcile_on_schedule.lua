-- Reconciliation runs only by its schedule, every five minutes. The first run sees the orphans and the second deletes
-- them, and likewise for later orphans. A writer that is configured for dry runs does not delete on schedule either.
local reconcile = require("_reconcile")

reconcile.cluster.config["reconciliation.schedule"] = "*/5 * * * *"
reconcile.cluster.configs = { ["writer-1"] = { ["reconciliation.manifest_only_dry_run"] = true } }

return {
  name = "storage-reconcile-on-schedule",
  about = "Reconciliation runs repeatedly on its schedule, and deletes orphans only on nodes that are not configured for dry runs.",
  cluster = reconcile.cluster,
  closing = "short",

  run = function(c)
    local acting, reporting = c:node("writer-2"), c:node("writer-1")
    local deleted = acting:flush{}[1]
    c:delete(deleted)
    c:sleep("5s")
    reporting:put(deleted, "1KiB")
    for round = 1, 2 do
      acting:put(deleted, "1KiB")
      c:sleep("5m")
      c:check(#acting:files() == 1, "the first run that saw the orphan deleted it, in round " .. round)
      c:sleep("5m")
      c:check(#acting:files() == 0, "the orphan has outlasted two runs, in round " .. round)
    end
    c:check(#reporting:files() == 1, "a dry run has removed a file")
    reporting:remove(deleted)
  end,
}
