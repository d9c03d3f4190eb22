-- The ack and the first bytes of the body arrive in one piece: at first with all of the ack, then with its end only. A
-- reader that throws away what it read beyond the ack misses the beginning of the file; one that is wrong about where the
-- ack ends stages other bytes.
return {
  name = "fetch-coalesced",
  about = "Bytes of a body that arrive in one piece with the ack are neither lost nor doubled.",
  phase = 2,
  params = { files = 30 },
  cluster = { writers = 1, readers = 2 },
  -- Pieces are joined if they arrive within a millisecond. So all take equally long, and the line holds none up.
  network = { latency = "1ms" },

  run = function(c)
    for _, cut in ipairs{ { coalesce = true }, { coalesce = true, sizes = { 50, 1000000 } } } do
      c.net:segment("all", "all", cut)
      c:flush{ files = (c.params.files + 1) // 2, bytes = "0B..300KiB", every = "20ms" }
      c:settle("1m")
    end
    local bytes = 0
    for _, entry in ipairs(c:manifest()) do bytes = bytes + entry.size_bytes end
    for _, reader in ipairs(c:readers()) do
      c:check(reader:stats().body_bytes == bytes, reader.id .. " took other than the bodies' bytes")
      c:check(reader:stats().checksum_mismatch == 0, reader.id .. " found a wrong hash")
    end
  end,
}
