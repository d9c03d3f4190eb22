-- A starting node reads each of its files once to verify the hash, which takes long for a large file
-- on a slow disk. The timeout must therefore apply to each disk call, not to the whole read.
-- Otherwise the node would look for its large file on peers at every start, and as the only holder it
-- would never become ready again.
return {
  name = "catchup-large-file-after-restart",
  about = "A restarted node needs longer than the fetch timeout to verify its own large file. It finds the "
    .. "file intact and becomes ready.",
  phase = 3,
  params = { size = "80MiB", read = "1MiB/s" },
  cluster = { writers = 1, readers = 0 },
  storage = function(p) return { read = p.read } end,
  closing = "short",
  limit = "1h",

  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ files = 1, bytes = c.params.size }[1]
    c:settle("10m")
    writer:restart{ down = "1s" }
    local began = c:now()
    c:wait(function() return writer:ready() end, "5m", "the writer is ready with its large file")
    c:metric("ready_after_s", c:now() - began)
    c:check(writer:has(path), "the file is gone")
    c:check(c:now() - began > 60, "the file was read within the fetch timeout, so the run proves nothing")
  end,
}
