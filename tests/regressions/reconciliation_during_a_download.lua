-- A fault removes the origin's copy while a reader is downloading it. The reader has no copy when
-- the origin's reconciliation asks for one, but completes its download afterwards.
---@type replisim.Scenario
return {
  name = "reconciliation-during-a-download",
  about = "Reconciliation keeps the entry of a file that a peer is still downloading.",
  cluster = { writers = 1, readers = 2, config = {
    ["reconciliation.enabled"] = true,
    ["reconciliation.manifest_only_dry_run"] = false,
    ["reconciliation.grace_window_seconds"] = 1,
    ["reconciliation.clock_skew_allowance_seconds"] = 1,
  } },
  closing = "short",
  run = function(c)
    local origin, reader = c:node("writer-1"), c:node("reader-2")
    c.net:link(origin, c:readers(), { bandwidth = "400kbit/s" })
    local path = origin:flush{ bytes = "1MiB" }[1]
    c:sleep("3s")
    assert(origin:remove(path))
    c:reconcile(origin)
    c:sleep("12s")
    local report = c:reconcile(origin, { act = true })
    c:check(not reader:has(path), "the download has ended too early")
    c:check(report.held == 1 and report.deleted == 0, "the entry was not kept for the reader")
    c:wait(function() return reader:has(path) end, "1m", "the download completes")
  end,
}
