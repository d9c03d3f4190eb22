-- A member registers a file under a path that the manifest accepts but no store does. `arc-26.09` sees at once
-- that the file cannot be fetched, and counts a failed pull: a node that starts afterwards does not become
-- ready until the entry is deleted.
return {
  name = "reference-name-that-no-disk-takes",
  about = "In `arc-26.09`, one entry with a path that cannot be stored keeps every restarted node unready. "
    .. "`current` refuses the entry.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["arc-26.09.."] = "scenario-check" },
  source = "Stays in 27.01: raft/path_validation.go, ValidateManifestPath, accepts names that "
    .. "storage.ValidateKey refuses.",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = 1 }
    writer:propose{ type = "RegisterFile", path = "db/cpu//twice.parquet", sha256 = string.rep("a", 64),
                    size_bytes = 10, created_at = 1775923200, origin_node_id = "writer-1" }
    c:sleep("5s")
    reader:restart{ down = "1s" }
    c:sleep("10m")
    c:check(reader:ready(), "the entry keeps the reader from being ready")
  end,
}
