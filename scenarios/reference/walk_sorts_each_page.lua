-- A reader restarts in a cluster with 500,000 files, in which 30 are registered each second. Each registration discards
-- the sorted list of paths, so the catch-up walk sorts them 500 times while the query gate is closed.
---@type replisim.Scenario
return {
  name = "reference-walk-sorts-each-page",
  about = "In Arc before 27.01, a walk under load sorts all paths again for each page.",
  params = { files = 500000 },
  cluster = { writers = 1, readers = 1, config = { query_gate_on_catchup = true } },
  closing = "short",
  breaks = { arc = "liveness", ["arc-26.09"] = "liveness" },
  source = "raft/fsm.go, GetFilesPaginated. Arc's issue 1341 is fixed in 27.01.",

  run = function(c)
    local reader = c:node("reader-1")
    c:assume_files{ count = c.params.files, rate = "30/s" }
    reader:restart{}
    c:wait(function() return not reader:query().gated end, "90s", "the reader answers queries")
  end,
}
