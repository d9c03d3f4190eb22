-- A merged file is still being sent to a reader when retention deletes it. The reader has the sources of the merge, and
-- has queried them in its place so far. The manifest no longer lists these sources, so no command will delete them by
-- name: they must be removed together with the merged file.
return {
  name = "compaction-deleted-while-sources-stand-in",
  about = "A merged file is deleted while a reader still has only its sources. The reader removes the sources too.",
  params = { files = 3, bytes = "500KiB" },
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",
  breaks = { phase2 = "scenario-check", phase3 = "scenario-check", arc = "scenario-check" },

  run = function(c)
    local reader = c:node("reader-2")
    c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("2m")
    c.net:link(reader, "all", { bandwidth = "200kbit/s" })
    local output = c:compact{ inputs = c.params.files }
    c:sleep("5s")
    c:sometimes("stand-ins", #reader:files() == c.params.files and reader:query{}.complete)
    c:delete(output)
    c:sleep("5s")
    c:check(#reader:files() == 0, "deleted rows are still there in " .. #reader:files() .. " older files")
  end,
}
