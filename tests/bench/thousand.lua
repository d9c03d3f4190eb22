-- The settings for very large clusters: all nodes begin with the files, and one pod is replaced and pulls them.
return {
  name = "bench-thousand",
  about = "One pod of a very large cluster is replaced; timed by bench_nodes.",
  params = { nodes = 1000, files = 10000, bytes = "1KiB" },
  cluster = function(params)
    return {
      writers = 1,
      readers = params.nodes - 1,
      consensus = "ideal",
      files = { count = params.files, bytes = params.bytes },
      config = { health_check_interval = "60s" },
    }
  end,
  closing = "short",

  run = function(c)
    local successor = c:node("reader-1"):replace{ identity = "new", volume = "lost" }
    c:wait(function() return successor:ready() end, "10m", "the fresh pod never became ready")
    c:settle("10m")
    c:check(successor:holds_all(), "the fresh pod lacks files")
  end,
}
