-- Without catch-up, a node has no journal of checksums, so it knows nothing of its copy.
return {
  name = "changed-file-is-not-hashed",
  about = "arc-27.01 downloads a file whose content has changed, and does not read the old copy first.",
  cluster = { writers = 1, readers = 1, release = "arc-27.01", config = { replication_catchup_enabled = false } },
  closing = "short",
  expect = { accept = { "arc-27.01" }, may_have_no_effect = { "disk.read_error" } },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = 1, bytes = "4KiB" }
    c:settle("1m")
    local path = c:manifest()[1].path
    reader:disk{ read_error = 1 }
    writer:rewrite(path)
    c:sleep("10s")
    reader:disk{}
    c:check(reader:stats().pulled == 2 and reader:stats().failed == 0, "the new content is not pulled")
  end,
}
