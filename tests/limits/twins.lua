-- The new process takes the name of an unreachable writer that has the only copy of a file. No member has that file,
-- so reconciliation deletes its entry. The old process removes its copy when it returns.
return {
  name = "limit-twins",
  about = "Reconciliation deletes a file that only an unreachable process with the same name has.",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local old = c:node("writer-1")
    old:disk{ read_error = 1 } -- No peer can fetch the file.
    old:flush{ bytes = 100 }
    c:wait(function() return #c:manifest() == 1 end)
    c.net:isolate(old)
    old:disk{}
    local new = c:add{ id = "writer-1", role = "writer", config = {
      ["reconciliation.enabled"] = true, ["reconciliation.manifest_only_dry_run"] = false,
      ["reconciliation.grace_window_seconds"] = 1, ["reconciliation.clock_skew_allowance_seconds"] = 1 } }
    for _ = 1, 2 do
      c:sleep("1m")
      c:reconcile(new, { act = true })
    end
    c.net:heal()
  end,
}
