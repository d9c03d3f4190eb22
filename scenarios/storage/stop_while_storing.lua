-- SIGTERM arrives while a large file is being written. The file was accepted, so it is stored completely and has to be
-- registered, although the node accepts no new ones. This happens in every rolling update under ingest.
return {
  name = "storage-stop-while-storing",
  about = "A writer is stopped while it stores a large file. The file is stored completely and registered.",
  params = { bytes = "64MiB", after = "30ms" },
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer = c:node("writer-2")
    local paths = {}
    c:go(function() paths = writer:flush{ bytes = c.params.bytes } end)
    c:sleep(c.params.after)
    writer:stop{ grace = "30s" }
    writer:start{}
    c:sleep("2m")
    c:check(#paths == 1, "the flush failed, so the run proves nothing")
    c:check(#writer:files() == #c:manifest(), "a file on disk is not in the manifest")
  end,
}
