-- The only copy of a file is damaged, so every peer sends a wrong checksum. Arc then marks the path, to doubt the local
-- copy once. A later successful pull does not remove the mark, so the next rescan downloads the intact file again.
return {
  name = "reference-intact-file-fetched-again",
  about = "After a pull has failed on checksums, Arc 27.01 downloads the repaired file twice.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["arc-27.01.."] = "transfer-budget" },
  source = "In 27.01: filereplication/puller.go, markStaleKept; only takeStaleKept and a deletion remove the mark. "
    .. "26.09.3 has the same mark, and very probably this defect, which its model lacks.",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    reader:disk{ free = "1KiB" }
    local path = c:flush{ bytes = "100KiB" }[1]
    c:sleep("100ms")
    writer:corrupt(path)
    reader:disk{}
    c:sleep("10s")
    writer:rewrite(path, { bytes = "200KiB" })
    c:sleep("6m")
  end,
}
