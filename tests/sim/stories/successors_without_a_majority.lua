-- Both nodes are stopped and lose their volumes. The first runs Arc and keeps its vote, so no new
-- node can join, and the second waits in vain to hand over its files. Both stops were graceful, so
-- losing the files must fail the run.
return {
  name = "successors-without-a-majority",
  about = "Rows that are lost because graceful stops cost the majority violate last-copy.",
  cluster = { writers = 1, readers = 1, releases = { ["reader-1"] = "arc" } },
  closing = "short",
  expect = { violates = "last-copy", lost = 2 },
  run = function(c)
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    c:node("reader-1"):stop{ grace = "1m", volume = "lost" }
    c:add{ role = "writer" }
    c:node("writer-1"):stop{ grace = "1m", volume = "lost" }
  end,
}
