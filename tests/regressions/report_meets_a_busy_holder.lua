-- A holder receives the report of a wrong checksum while its disk fails, and another while a pull of the file is queued.
-- It must repair both copies without waiting for a scrub.
return {
  name = "report-meets-a-busy-holder",
  about = "A holder verifies a reported copy even if its disk refuses the request, or a pull of the file is queued.",
  cluster = { writers = 1, readers = 2, config = { replication_pull_workers = 1 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local rogue = c:attacker{ member = reader }
    local function report(path)
      writer:corrupt(path)
      rogue:send(writer, { type = "FetchFile", path = path, byte_offset = 1000 })
      c:sleep("100ms")
    end

    local first = c:flush{ bytes = 1000 }[1]
    c:settle("1m")
    writer:disk{ stat_error = 1 }
    report(first)
    writer:disk{}
    c:wait(function() return writer:has(first) end, "10s", "the copy is repaired after a disk error")

    local other = c:add{ role = "writer" }
    c:settle("1m")
    c.net:link(other, writer, { bandwidth = "1Mbit/s" })
    other:flush{ bytes = "500KiB" } -- This download occupies the only worker.
    c:sleep("500ms")
    local second = writer:flush{ bytes = 1000 }[1]
    c:wait(function() return reader:has(second) end, "2s", "the reader has the file")
    report(second)
    c:wait(function() return writer:has(second) end, "20s", "the copy is repaired by the queued pull")
  end,
}
