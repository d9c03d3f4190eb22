-- A compaction first writes a small job record to its own disk, but the disk is full. Several megabytes on it
-- are a partial download of a file whose holder is down. That data can be fetched again, so the node removes
-- it and completes the compaction.
return {
  name = "compaction-full-of-beginnings",
  about = "A node's disk is full of partial downloads. The node removes them to make room for a compaction.",
  phase = 3,
  cluster = { writers = 2, readers = 1, consensus = { kind = "ideal", delay = "5ms..50ms" } },
  closing = "short",
  limit = "1h",

  run = function(c)
    local writer, holder = c:node("writer-1"), c:node("writer-2")
    writer:flush{ files = 4, bytes = "10KiB" }
    c:settle("1m")
    for _, node in ipairs{ writer, c:node("reader-1") } do
      c.net:link(holder, node, { bandwidth = "300kbit/s" }) -- more than five minutes for the file
    end
    holder:flush{ files = 1, bytes = "12MB" }
    c:sleep("4m")
    holder:kill()
    c:sleep("5m")
    c:check(writer:stats().body_bytes > 7000000, "too little was downloaded, so the run proves nothing")
    writer:disk{ free = "100B" }
    local output, why = c:compact{ inputs = 2 }
    c:check(output ~= nil, "a partial download kept a writer from compacting: " .. tostring(why))
    writer:disk{}
    holder:start()
    c:settle("20m")
  end,
}
