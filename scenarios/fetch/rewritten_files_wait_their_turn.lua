-- As many files as a node has workers are rewritten faster than its slow disk lets it pull them. Each new version
-- cancels the pull of the previous one. If it kept its place in the queue, these files would occupy all workers
-- forever: one table that is compacted very often would keep all other tables from reaching the readers.
return {
  name = "fetch-rewritten-files-wait-their-turn",
  about = "Some files are rewritten faster than a reader can fetch them. Each new version goes to the end "
    .. "of the queue, so other files still arrive.",
  phase = 3,
  params = { rewritten = 4, every = 0.5, write = "300ms", files = 20 },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  limit = "1h",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    reader:disk{ slow = c.params.write }
    local rewritten = writer:flush{ files = c.params.rewritten, bytes = "64KiB" }
    c:settle("5m")
    for _, path in ipairs(rewritten) do
      c:every(c.params.every, function() writer:rewrite(path, {}) end)
    end
    c:sleep("3s")
    local others = writer:flush{ files = c.params.files, bytes = "1KiB" }
    for _, path in ipairs(others) do
      c:wait(function() return reader:has(path) end, "1m", "a file that is not being rewritten arrives")
    end
    c:check(reader:stats().obsolete > 0, "no pull was overtaken by a new version, so the run proves nothing")
  end,
}
