-- A fault removes all copies of a file, and reconciliation deletes its entry. The client repeats
-- its signed request on a writer that has missed all this, and that stores the bytes for a while.
return {
  name = "repeated-request-for-a-lost-file",
  about = "A node that discards a repeated request is not blamed for the earlier loss of its file.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", config = {
    ["reconciliation.enabled"] = true,
    ["reconciliation.manifest_only_dry_run"] = false,
    ["reconciliation.grace_window_seconds"] = 1,
    ["reconciliation.clock_skew_allowance_seconds"] = 1,
  } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local origin, other = c:node("writer-1"), c:node("writer-2")
    local request = { path = "db/cpu/2026/01/01/00/request.parquet", request_id = 1, bytes = 100 }
    origin:flush(request)
    c:settle()
    for _, node in ipairs(c:nodes()) do assert(node:remove(request.path)) end
    c:reconcile(origin)
    c:sleep("15s")
    c:check(c:reconcile(origin, { act = true }).deleted == 1, "the entry is not deleted")
    other:kill()
    c.net:isolate(other, { for_ = "30s" })
    other:start()
    other:flush(request)
    c:check(other:has(request.path), "the writer does not store the repeated request")
    c:sleep("1m")
  end,
}
