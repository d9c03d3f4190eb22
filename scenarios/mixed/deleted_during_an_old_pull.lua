-- `arc-26.09` does not cancel a pull when its file is deleted. The deletion removes the partial file, so the attempt
-- fails after its last byte. The node checks the manifest before the next attempt: otherwise it would ask all peers in
-- vain, and report a failure although nothing is missing.
return {
  name = "mixed-deleted-during-an-old-pull",
  about = "A file is deleted while a node of `arc-26.09` pulls it. The node makes no further attempt and counts no failure.",
  cluster = { writers = 1, readers = 1, release = "arc-26.09" },
  network = { bandwidth = "100KiB/s" },
  closing = "short",
  expect = { accept = { "arc-26.09" } },

  run = function(c)
    local reader = c:node("reader-1")
    local path = c:flush{ bytes = "1MiB" }[1]
    c:sleep("2s")
    c:delete(path)
    c:sleep("30s")
    c:check(reader:stats().body_bytes == 1024 * 1024, "the pull was cut short, so the run proves nothing")
    c:check(#reader:files() == 0, "the deleted file stays")
    c:check(reader:stats().failed == 0, "the pull counts as failed")
  end,
}
