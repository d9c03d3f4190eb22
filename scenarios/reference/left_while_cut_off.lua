-- A reader leaves permanently while another one is cut off, which later gets a snapshot instead of the log. Arc
-- triggers no callbacks for changes in a snapshot, so that node keeps listing the one that left.
return {
  name = "reference-left-while-cut-off",
  about = "In `arc`, a node that catches up from a snapshot keeps listing members that left meanwhile.",
  params = {},
  cluster = {
    writers = 1, readers = 3,
    -- Arc keeps 10,240 log entries before a snapshot. This scenario scales that down to ten.
    config = { raft_snapshot_threshold = 10, raft_snapshot_interval = 1, raft_trailing_logs = 10 },
  },
  closing = "short",
  breaks = { arc = "lists-members", phase3 = "lists-members", phase2 = "lists-members" },

  run = function(c)
    local reader = c:node("reader-3")
    c:settle("1m")
    c.net:isolate(reader)
    c:node("reader-2"):stop{}
    c:flush{ files = 60, every = "100ms" }
    c:sleep("30s")
    c.net:heal()
    c:sleep("1m")
    local state = reader:members()["reader-2"]
    c:check(state == nil or state == "leaving", "reader-2 left, and is listed as " .. tostring(state))
  end,
}
