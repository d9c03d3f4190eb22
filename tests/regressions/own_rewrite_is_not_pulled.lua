-- The restart replays the registration of the other writer's version, which the node's own version has replaced.
return {
  name = "own-rewrite-is-not-pulled",
  about = "A replayed pull of arc-27.01 does not turn to a newer version that the node wrote itself.",
  cluster = { writers = 3, readers = 0, release = "arc-27.01", leader = "writer-1" },
  closing = "short",
  expect = { accept = { "arc-27.01" } },
  run = function(c)
    local writer, path = c:node("writer-2"), "db/cpu/2026/01/01/00/a.parquet"
    c:node("writer-1"):flush{ path = path, bytes = 1000 }
    c:settle("1m")
    writer:rewrite(path)
    c:settle("1m")
    local pulled = writer:stats().pulled
    writer:kill{ host = false }
    writer:start()
    c:sleep("30s")
    c:check(writer:stats().pulled == pulled, "the writer downloads its own file")
  end,
}
