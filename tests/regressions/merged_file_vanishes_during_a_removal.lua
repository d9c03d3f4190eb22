-- A reader has asked its disk, which reorders calls, to remove the sources of a merge. Another program then removes the
-- merged file, and the reader notices that before the sources are gone.
return {
  name = "merged-file-vanishes-during-a-removal",
  about = "A node is not blamed for removing sources whose merged file vanishes meanwhile.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 16, bytes = 100 }
    c:settle()
    c:go(function() c:compact{ inputs = 16 } end)
    c:check(c:wait_event("file-deleted", { node = reader }), "the reader does not learn that the merge is complete")
    c:sleep("400ms")
    reader:disk{ reorder = "1s" }
    c:check(c:wait_event("file-removed", { node = reader }), "the reader does not remove the sources")
    c:sleep("1ms")
    c.net:isolate(reader)
    reader:remove(c:manifest()[1].path)
    reader:scrub()
    c:sleep("2s")
    c.net:heal()
    reader:disk{}
    c:settle("5m")
  end,
}
