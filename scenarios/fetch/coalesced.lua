-- The first bytes of the body arrive in one piece with the ack: first with the whole ack, then with only its end.
-- A reader that discards what it read beyond the ack misses the start of the file; one that miscalculates the end
-- of the ack stages wrong bytes.
return {
  name = "fetch-coalesced",
  about = "The first bytes of a file arrive in the same segment as the ack. They are neither lost nor duplicated.",
  phase = 2,
  params = { files = 30 },
  cluster = { writers = 1, readers = 2 },
  -- Pieces are joined if they arrive within a millisecond, so use a constant latency and no bandwidth limit.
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
      c:check(reader:stats().body_bytes == bytes, reader.id .. " received a wrong number of file bytes")
      c:check(reader:stats().checksum_mismatch == 0, reader.id .. " found a wrong hash")
    end
  end,
}
