-- A writer is cut off for so long that its queue of registrations fills up. A file that is stored but not queued would
-- never be registered, so further flushes are refused before anything is stored: the database keeps its buffer, and
-- flushes it when there is room.
return {
  name = "storage-more-than-the-queue",
  about = "An isolated writer's registration queue fills up, so it refuses further flushes. Every file that "
    .. "it accepted is registered later.",
  params = { files = 4300 },
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer = c:node("writer-2")
    c.net:isolate(writer, { for_ = "30s" })
    local paths = writer:flush{ files = c.params.files, bytes = 16 }
    c:sleep("2m")
    c:check(#paths == #writer:files(), #paths .. " files were accepted, and " .. #writer:files() .. " stored")
    c:check(#c:manifest() == #writer:files(), #writer:files() .. " files on the disk, " .. #c:manifest()
      .. " in the manifest")
  end,
}
