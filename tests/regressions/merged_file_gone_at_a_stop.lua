-- A merged file vanishes from all disks while one node still has its sources. That node stops, and only then finds the
-- file gone. The sources have become stand-ins, so it must hand them over.
return {
  name = "merged-file-gone-at-a-stop",
  about = "A handover includes the sources of a merged file that it finds missing.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    local sources = c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    local pulled
    c:go(function()
      pulled = select(2, c:wait_event("pull-end", { node = reader }))
      reader:pause("10s")
    end)
    local merged = assert(c:compact())
    c:check(pulled == merged, "the reader was not paused after its pull of the merged file")
    c:check(c:wait_event("file-deleted", { node = reader }), "the reader does not learn that the merge is complete")
    for _, node in ipairs(c:nodes()) do node:remove(merged) end
    reader:stop()
    c:check(c:node("writer-1"):has(sources[1]) or c:node("writer-2"):has(sources[1]),
      "no peer has the sources")
    reader:start()
  end,
}
