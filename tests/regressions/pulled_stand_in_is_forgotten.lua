-- A writer has removed the sources of a merged file, and has recorded that its disk has no deleted file. It then loses
-- the merged file, and pulls the sources from a reader. The manifest forgets the merge before the writer restarts.
return {
  name = "pulled-stand-in-is-forgotten",
  about = "Recovery does not take a pulled stand-in for a flush once its deletion is forgotten.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", limits = { deletion_memory = 16 },
    config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  expect = { lost = 2 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local function delete_files(count)
      for _, path in ipairs(c:flush{ files = count, bytes = 100 }) do c:delete(path) end
    end
    local sources = c:flush{ files = 2, bytes = 1000 }
    c:settle()
    reader:disk{ sync_error = 1 }
    local output = assert(c:compact{ inputs = 2 })
    delete_files(4)
    c:sleep("3s")
    writer:remove(output)
    c:node("reader-2"):remove(output)
    writer:scrub()
    c:wait(function() return writer:sha256(sources[2]) ~= nil end, "1m", "the sources are pulled")
    delete_files(12)
    c:sleep("3s")
    c:truncate_log()
    writer:restart{ down = 0 }
    c:sleep("10s")
  end,
}
