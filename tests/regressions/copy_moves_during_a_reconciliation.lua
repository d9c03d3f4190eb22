-- The origin asks one peer after another for a file. After the first has denied it, that peer
-- fetches the file from the second, which loses its copy before the question arrives.
---@type replisim.Scenario
return {
  name = "copy-moves-during-a-reconciliation",
  about = "Reconciliation keeps a file whose last copy moves to a peer that has answered already.",
  cluster = { writers = 1, readers = 2, consensus = "ideal", config = {
    ["reconciliation.enabled"] = true,
    ["reconciliation.manifest_only_dry_run"] = false,
    ["reconciliation.grace_window_seconds"] = 1,
    ["reconciliation.clock_skew_allowance_seconds"] = 1,
  } },
  closing = "short",
  run = function(c)
    local origin = c:node("writer-1")
    local path = origin:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    local first, second = c:node("reader-1"), c:node("reader-2")
    assert(origin:remove(path))
    assert(first:remove(path))
    c:reconcile(origin)
    c:sleep("3s")

    c.net:late(origin, second, "2s")
    local link = c:attacker{ on_path = { origin, first } }
    local report
    c:go(function() report = c:reconcile(origin, { act = true }) end)
    link:capture{ type = "FetchFileAck", from = first }
    first:scrub()
    c:wait(function() return first:has(path) end, "1s", "the first peer fetches the file")
    assert(second:remove(path))
    c:wait(function() return report ~= nil end, "1m", "the reconciliation ends")
    c:check(report.held == 1 and report.deleted == 0, "the entry was not kept")
  end,
}
