-- Five nodes hold many small files, and one reader is replaced by a pod with an empty volume.
-- With `flushed`, a writer flushes the files during the run instead of the cluster starting with them.
-- With `every`, one more file is flushed at that interval, so the cluster never becomes idle.
return {
  name = "bench-many-files",
  about = "One of five pods with many small files is replaced; timed by bench_growth.",
  params = { files = 100000, bytes = "4KiB", flushed = false, every = "" },
  limit = "72h",
  closing = "short",
  cluster = function(params)
    local files = not params.flushed and { count = params.files, bytes = params.bytes } or nil
    return { writers = 3, readers = 2, files = files }
  end,

  run = function(c)
    if c.params.every ~= "" then
      c:every(c.params.every, function() c:flush{ bytes = c.params.bytes } end)
    end
    if c.params.flushed then
      c:flush{ files = c.params.files, bytes = c.params.bytes }
      c:settle("1h")
    end
    local successor = c:node("reader-1"):replace{ identity = "stable", volume = "lost" }
    c:wait(function() return successor:ready() end, "12h", "the new pod has caught up")
    c:settle("1h")
  end,
}
