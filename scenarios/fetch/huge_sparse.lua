-- One file of more than 4 GiB is flushed among small ones. It occupies the link and one worker, and nothing else: small
-- files overtake it, and only the configured fetch timeout limits it, not a constant in the program.
--
-- Its size and offsets exceed 32 bits. One reader gets it in one attempt. The other loses its connection beyond 2 GiB
-- and again beyond 4 GiB, and resumes there; after a restart it finds the file intact. The content is not `sparse`,
-- which repeats itself and would hide an offset that has wrapped around.
local BYTES_PER_S = 12500000

return {
  name = "fetch-huge-sparse",
  about = "A file of more than 4 GiB is replicated, and resumed at offsets beyond 2 and 4 GiB. Small files do not wait behind it.",
  phase = 2,
  params = { bytes = "4160MiB" },
  cluster = { writers = 1, readers = 2,
    config = { replication_fetch_timeout_ms = 600000, replication_serve_timeout_ms = 600000 } },
  closing = "short",

  run = function(c)
    local whole, broken = c:node("reader-1"), c:node("reader-2")
    for _, reader in ipairs(c:readers()) do c.net:link("writer-1", reader, { bandwidth = BYTES_PER_S }) end
    local huge = c:flush{ path = "db/huge.parquet", bytes = c.params.bytes }[1]
    c:wait(function() return #c:manifest() == 1 end, "10s", "the huge file is registered")
    local began_s, size = c:now(), c:manifest()[1].size_bytes

    local small = c:flush{ files = 10, bytes = "64KiB" }
    c:sleep("5s")
    c:check(not whole:has(huge), "the huge file came faster than the link allows")
    for _, path in ipairs(small) do c:check(whole:has(path), path .. " waits behind the huge file") end
    c:at(began_s + size / BYTES_PER_S + 5, function()
      c:check(whole:has(huge), "the undisturbed reader needs longer than one attempt")
    end)

    -- Make the reader retry at the writer: the other reader would start from the first byte.
    c.net:partition(whole, broken)
    local requests = c:attacker{ on_path = { broken, "writer-1" } }
    local offset = 0
    for _, share in ipairs{ 0.55, 0.993 } do
      c:sleep(began_s + (share * size - offset) / BYTES_PER_S - c:now())
      c.net:link("writer-1", broken, { bandwidth = BYTES_PER_S, reset = 1 })
      c:sleep("200ms")
      c.net:link("writer-1", broken, { bandwidth = BYTES_PER_S })
      offset = requests:capture{ type = "FetchFile", from = broken }.fields.byte_offset
      began_s = c:now()
      c:check(offset > (share - 0.005) * size, "the fetch resumes at offset " .. offset .. " of " .. size)
    end

    -- Sleep, since a failed wait would start the final checks, which would refetch and hash a corrupt file many times.
    c:sleep((size - offset) / BYTES_PER_S + 10)
    for _, reader in ipairs(c:readers()) do
      c:check(reader:has(huge), "the huge file has not arrived at " .. reader.id)
      local stats = reader:stats()
      c:check(stats.failed == 0, "a pull failed during the transfer")
      c:check(stats.body_bytes == size + 10 * 65536, reader.id .. " has received " .. stats.body_bytes .. " bytes")
    end
    c:check(whole:stats().resumed == 0, "an attempt failed during the transfer")
    broken:restart{ down = "1s" }
    c:sleep("30s")
    c:check(broken:ready(), "the reader does not find its huge file intact")
    c.net:heal()
    c:delete(huge)
  end,
}
