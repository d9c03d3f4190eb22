-- A reader fails to pull a file that no node has any more, so it stays unready or reports the missing
-- file. Then the file is deleted from the manifest. Arc clears a failure only when a later pull of the
-- same path succeeds, so the reader stays unready until it restarts, although it has every file. (The log
-- is truncated first, as in any cluster that has run for a while, because in Arc a follower's walk sees
-- only the files in its snapshot.)
return {
  name = "reference-gate-after-delete",
  about = "In `arc`, a node that failed to pull a file stays unready, even after that "
    .. "file is deleted.",
  params = {},
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  breaks = { arc = "becomes-ready" },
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
    c:sleep("1m")
    c:check(reader:status().catchup_failed == 1, "the reader does not report the missing file")
    c:delete(paths[2])
    c:sleep("2m")
  end,
}
