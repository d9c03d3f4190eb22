-- Two nodes on scratch volumes are replaced. The first takes one of the two logs with it, so the successors cannot join,
-- and the second waits until its deadline. No force was used, so the loss of its files must fail the run.
return {
  name = "successors-without-a-majority",
  about = "Rows that are lost because graceful stops cost the majority violate last-copy.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { violates = "last-copy" },
  run = function(c)
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    c:node("reader-1"):stop{ grace = "1m", volume = "lost" }
    c:add{ role = "writer" }
    c:node("writer-1"):stop{ grace = "1m", volume = "lost" }
  end,
}
