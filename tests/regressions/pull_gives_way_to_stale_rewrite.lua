-- A writer rewrites a file just as another one replaces it. The pull of the new version gives way to the rewrite, and
-- is still discarding its download when the rewrite is refused. The node must pull that version once more.
return {
  name = "pull-gives-way-to-stale-rewrite",
  about = "A node fetches the current version after its stale rewrite, whenever the refusal comes.",
  cluster = { writers = 2, readers = 0, leader = "writer-1" },
  network = { bandwidth = "1MiB/s", latency = "10ms" },
  storage = { latency = "20ms" },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    for size_kib = 250, 550, 15 do
      local path = leader:flush{ bytes = 100 }[1]
      c:settle()
      c:go(function() leader:flush{ path = path, bytes = size_kib * 1024 } end)
      c:sleep("30ms")
      writer:rewrite(path, { bytes = 300 })
      c:sleep("5s")
      c:check(writer:sha256(path) == leader:sha256(path), "the writers have different versions")
    end
  end,
}
