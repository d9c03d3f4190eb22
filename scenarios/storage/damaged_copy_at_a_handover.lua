-- A copy rots unnoticed on the only peer of a writer, whose pod is then replaced together with its volume. With
-- `--set readers=2` the second reader is down, so it cannot vouch for its copy.
return {
  name = "storage-damaged-copy-at-a-handover",
  about = "A writer stops while its only peer has a damaged copy. The peer verifies its copies and fetches that file again before the writer exits.",
  params = { readers = 1, files = 40 },
  cluster = function(p) return { writers = 1, readers = p.readers, consensus = "ideal" } end,
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = c.params.files, bytes = "8KiB" }
    c:settle("1m")
    for index = 2, c.params.readers do c:node("reader-" .. index):kill() end
    local damaged = c.rng:pick(paths)
    reader:corrupt(damaged)
    c:sleep("10ms..2s")
    local began = c:now()
    c:node("writer-1"):stop{ volume = "lost" }
    c:check(c:now() - began < 10, "the shutdown continued after the copies were verified")
    c:check(reader:stats().pulled == #paths + 1, "the damaged copy was not fetched again")
  end,
}
