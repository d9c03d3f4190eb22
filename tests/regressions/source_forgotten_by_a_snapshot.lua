-- A reader learns from a snapshot that two files are gone, but no longer that they were merged. Every copy of the
-- merged file is lost, so its copies have the last rows. It cannot know that.
return {
  name = "source-forgotten-by-a-snapshot",
  about = "A merge source that the manifest has forgotten is not a copy of the merged file.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  expect = { lost = 2 },
  run = function(c)
    local reader = c:node("reader-1")
    local sources = c:flush{ files = 2, bytes = 1000 }
    c:settle()
    c:snapshot(reader)
    reader:kill()
    local output = c:compact{ inputs = 2 }
    for _, path in ipairs(c:flush{ files = 8, bytes = 100 }) do c:delete(path) end
    c:sleep("2s")
    c:truncate_log()
    for _, writer in ipairs(c:writers()) do
      writer:remove(output)
      writer:scrub()
    end
    c:sleep("2s")
    reader:start()
    c:wait(function() return not reader:has(sources[1]) end, "1m", "the reader removes the source")
  end,
}
