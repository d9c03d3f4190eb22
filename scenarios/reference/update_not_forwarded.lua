-- A writer that is not the leader rewrites one of its files. Arc's leader does not accept
-- forwarded commands of that type, so the update is refused, and the manifest keeps the hash of
-- content that the writer has replaced.
return {
  name = "reference-update-not-forwarded",
  about = "In Arc, a rewrite on a writer that is not the leader is never registered, so readers keep "
    .. "the old version.",
  params = {},
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "registers-all" },
  source = "Fixed in 27.01: a rewrite is sent as a batch (internal/api/delete.go, "
    .. "replaceManifestAfterRewrite).",

  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ files = 1 }[1]
    c:settle("1m")
    writer:rewrite(path, { bytes = "32KiB" })
    c:sleep("1m")
    for _, entry in ipairs(c:manifest()) do
      c:check(entry.size_bytes == 32 * 1024, "the manifest still has the size of the old version")
    end
  end,
}
