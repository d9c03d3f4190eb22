-- A file rots after a start has verified it. That process never becomes ready, and another pod takes over the volume.
-- It may rely on the recorded verification until its scrub, as the next process of the same pod would.
return {
  name = "damage-moves-with-the-volume",
  about = "The checkers follow a damaged file to the pod that takes its volume.",
  cluster = { writers = 1, readers = 2, config = { replication_pull_workers = 1 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    local path = c:flush{ files = 3, bytes = "100KiB" }[2]
    c:settle("1m")
    reader:kill{ host = false }
    c:flush{ bytes = "20MiB" }
    c.net:link(reader, "all", { bandwidth = "500kbit/s" })
    reader:start()
    c:sleep("30s")
    reader:corrupt(path)
    reader:kill{ host = false }
    local successor = reader:replace{ volume = "keep" }
    c:sleep("1m")
    c:check(successor:sha256(path) == c:node("writer-1"):sha256(path), "the scrub has not repaired the file")
  end,
}
