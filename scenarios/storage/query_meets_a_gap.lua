-- A query opens a file that the node believes it has, but the file is missing or damaged. The database notices at once
-- and notifies the node, so the next query, seconds later, is complete. The node also finds other missing files, even
-- those that the query did not touch.
return {
  name = "storage-query-meets-a-gap",
  about = "A query finds a file missing or damaged. The node pulls it again at once, along with any other missing files.",
  params = { files = 12 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "scenario-check", phase3 = "scenario-check", phase2 = "scenario-check" },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = c.params.files, bytes = "30KiB" }
    c:settle("1m")
    reader:remove(paths[2])
    reader:remove(paths[9])
    reader:corrupt(paths[5], { kind = "flip" })
    c:sleep("20s")
    c:check(not reader:has(paths[2]), "the node noticed by itself, so the run proves nothing")
    c:check(reader:query{ prefix = paths[2] }.missing == 1, "the query misses nothing, so the run proves nothing")
    c:check(reader:query{ prefix = paths[5] }.missing == 1, "the query did not detect the damaged file")
    c:sleep("2s")
    for _, row in ipairs{ 2, 5, 9 } do
      c:check(reader:has(paths[row]), paths[row] .. " is missing two seconds after a query found a missing file")
    end
  end,
}
