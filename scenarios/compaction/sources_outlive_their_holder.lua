-- A reader is down during two merges in a row, and the disks with the merged file are destroyed. The reader's sources
-- are the last copies of the rows. Its pod is replaced with a new volume as soon as it is back, or later.
return {
  name = "compaction-sources-outlive-their-holder",
  about = "A merged file is lost, and the only node with its sources is replaced. It hands the sources over, and all nodes fetch them.",
  params = { delay = "0s..2s" },
  cluster = { writers = 1, compactors = 1, readers = 1, consensus = "ideal" },
  expect = { lost = 0 },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 4, bytes = "16KiB" }
    c:settle("1m")
    reader:stop()
    c:compact{ inputs = 2 }
    c:compact{ inputs = 3 }
    for _, id in ipairs{ "writer-1", "compactor-1" } do c:node(id):kill() end
    for _, id in ipairs{ "writer-1", "compactor-1" } do c:node(id):replace{ identity = "stable", volume = "lost" } end
    c:sleep("30s")
    reader:start()
    c:sleep(c.params.delay)
    reader:stop{ grace = "1m", volume = "lost" }
    reader:start()
    c:wait(function()
      for _, node in ipairs(c:nodes{}) do
        for _, path in ipairs(paths) do
          if not node:has(path) then return false end
        end
      end
      return reader:ready() and reader:query{}.complete
    end, "10m", "every node has all rows")
  end,
}
