-- A registered file disappears from every disk, and a reader with the query gate restarts. Arc counts the failed pull
-- until an operator deletes the entry, so the reader refuses all queries. (The log is truncated first, because in `arc`
-- a follower's walk sees only the files in its snapshot.)
return {
  name = "reference-lost-file-blocks-queries",
  about = "In Arc, one lost file keeps the query gate of a restarted reader closed. `current` reports the file "
    .. "and answers.",
  params = {},
  cluster = { writers = 2, readers = 1, config = { query_gate_on_catchup = true } },
  closing = "short",
  breaks = { ["arc.."] = "scenario-check" },
  source = "Stays in 27.01: filereplication/puller.go, finishEntryMarking and FullyCaughtUp.",
  expect = { lost = 1 },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    c:truncate_log()
    c:sleep("30s")
    reader:stop{}
    for _, node in ipairs(c:nodes{}) do node:remove(paths[2]) end
    reader:start{}
    c:sleep("2m")
    c:check(not reader:query().gated, "the reader refuses queries")
  end,
}
