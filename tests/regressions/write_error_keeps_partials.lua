-- An I/O error in one pull must not discard the partial files of others: that frees space, which is not what is lacking.
return {
  name = "write-error-keeps-partials",
  cluster = { writers = 2, readers = 1, consensus = { kind = "ideal", delay = "5ms..50ms" } },
  closing = "short",

  run = function(c)
    local holder, writer, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    c.net:link(holder, reader, { bandwidth = "1Mbit/s" })
    c.net:link(holder, writer, { bandwidth = "10kbit/s" })
    local large = holder:flush{ files = 1, bytes = "4MB" }[1]
    c:sleep("25s")
    holder:kill()
    c:sleep("5m")
    reader:disk{ write_error = 1 }
    writer:flush{ files = 1, bytes = "1KiB" }
    c:sleep("1s")
    reader:disk{}
    holder:start()
    c:wait(function() return reader:has(large) end, "10m", "the large file")
    c:check(reader:stats().body_bytes < 5000000, "the large file was fetched again from its first byte")
    c.net:link(holder, writer, { bandwidth = "100Mbit/s" })
    c:settle("20m")
  end,
}
