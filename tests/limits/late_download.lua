-- A fault removes the origin's copy while its bytes are on the way to a reader. The reader reports that it lacks the
-- file, and then completes its download. The origin's deletion of the entry is committed after that.
return {
  name = "limit-late-download",
  about = "Reconciliation deletes a file that a peer was still downloading.",
  cluster = { writers = 1, readers = 2, leader = "reader-1", config = {
    ["reconciliation.enabled"] = true, ["reconciliation.manifest_only_dry_run"] = false,
    ["reconciliation.grace_window_seconds"] = 1, ["reconciliation.clock_skew_allowance_seconds"] = 1 } },
  closing = "short",
  run = function(c)
    local origin, reader = c:node("writer-1"), c:node("reader-2")
    c.net:link(origin, c:readers(), { bandwidth = "400kbit/s" })
    local path = origin:flush{ bytes = "1MiB" }[1]
    c:sleep("3s")
    assert(origin:remove(path))
    c:reconcile(origin)
    c:sleep("12s")
    c:go(function() c:reconcile(origin, { act = true }) end)
    assert(c:wait_event("reconcile-delete"))
    c.net:heal()
    for _, node in ipairs{ origin, c:leader() } do node:disk{ stuck = "10s" } end -- This delays the commit.
    c:wait(function() return reader:has(path) end, "10s", "the download completes")
    c:sleep("30s")
  end,
}
