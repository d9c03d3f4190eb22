-- The leader's host fails, and a writer that has just flushed is stopped before a new leader is elected. It cannot
-- wait for an election that may never end, so it stops with unregistered files on its disk, invisible to every query.
-- Its next process registers them.
return {
  name = "storage-stop-without-leader",
  about = "A writer is stopped gracefully while there is no leader. Its last files are registered "
    .. "after its restart.",
  params = { files = 5 },
  cluster = { writers = 2, readers = 3 },
  closing = "short",
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer = c:node("writer-2")
    c:flush{ files = 2 }
    c:settle("1m")
    c:node("writer-1"):kill{ host = true }
    local paths = writer:flush{ files = c.params.files }
    writer:stop{ grace = "30s" }
    writer:start{}
    c:node("writer-1"):start{}
    c:settle("3m")
    c:check(#writer:files() == #c:manifest(), #writer:files() .. " objects on the disk, " .. #c:manifest()
      .. " files in the manifest")
    for _, path in ipairs(paths) do c:check(c:node("reader-1"):has(path), path .. " did not arrive") end
  end,
}
