-- A merged file is lost with both disks that had it, while readers behind slow links still keep its sources. The
-- restarted compactor finds one of its own entries without a file, and no node has that file. If reconciliation deleted
-- the entry, the readers would remove the sources, which are the only copies of these rows.
return {
  name = "storage-reconcile-keeps-what-was-merged",
  about = "A merged file is lost while readers still have its sources. Reconciliation keeps its entry, so the sources are not removed.",
  cluster = { writers = 1, readers = 3, compactors = 1,
    config = {
      ["reconciliation.enabled"] = true,
      ["reconciliation.manifest_only_dry_run"] = false,
      ["reconciliation.grace_window_seconds"] = 3600,
    } },
  closing = "short",
  limit = "5h",

  run = function(c)
    local compactor, writer = c:node("compactor-1"), c:node("writer-1")
    c:flush{ files = 4, bytes = "400KiB" }
    c:settle("2m")
    for _, reader in ipairs(c:readers()) do
      c.net:link(reader, "all", { bandwidth = "50kbit/s" })
    end
    c:go(function() c:compact{ inputs = 4, timeout = "1m" } end)
    c:wait(function() return #c:manifest() == 1 end, "2m", "the merge is committed")
    compactor:kill()
    writer:kill()
    compactor:replace{ identity = "stable", volume = "lost" }
    writer:replace{ identity = "stable", volume = "lost" }
    c.net:heal()
    c:sleep("10m")
    c:reconcile(compactor, { act = true })
    c:sleep("70m")
    c:check(c:reconcile(compactor, { act = true }).held == 1, "the entry of the merged file was not left alone")
    c:sleep("5m")
    for _, reader in ipairs(c:readers()) do
      c:check(reader:query{}.complete, reader.id .. " lost rows")
    end
  end,
}
