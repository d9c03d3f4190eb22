-- A writer has rewritten a file with the same size, and cannot register the new version yet. A restarted reader asks it
-- for the version in the manifest. A server that checks only path and size sends the new bytes under the old hash; the
-- reader then distrusts an honest origin and avoids it for a while. The writer must answer that it no longer has the
-- file, so that the reader asks another holder.
return {
  name = "rewritten-not-registered",
  about = "A writer has a rewrite that is not registered yet. It does not serve the new data as the old "
    .. "version, and the reader asks another peer.",
  phase = 3,
  params = { bytes = "256KiB" },
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  breaks = { arc = "intact-bytes", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local leader, reader = c:leader(), c:node("reader-1")
    local writer = leader.id == "writer-2" and c:node("writer-3") or c:node("writer-2")
    reader:kill()
    local path = writer:flush{ files = 1, bytes = c.params.bytes }[1]
    c:wait(function() return leader:has(path) end, "20s", "the leader has the file")
    c.net:partition(writer, leader, { oneway = true }) -- the registration does not get out
    c:go(function() writer:rewrite(path, {}) end)
    c:check(c:wait_event("flush-queued", { node = writer }), "the rewrite is not stored")
    reader:start()
    c:wait(function() return reader:has(path) end, "20s", "the reader gets the version that is registered")
    c:check(reader:sha256(path) == leader:sha256(path), "the reader's copy does not match the manifest")
    c:check(reader:stats().checksum_mismatch == 0, "new bytes were sent as the old version")
    c.net:heal()
    c:settle("3m")
    c:check(reader:sha256(path) == writer:sha256(path), "the new version did not arrive")
  end,
}
