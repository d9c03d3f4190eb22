-- A flush takes the name of a merge's output, and the compactor restarts before it has fetched that file. Without
-- catch-up it is ready at once, and its queries must not read the old output beside the sources.
return {
  name = "restart-beside-old-output",
  cluster = { writers = 1, readers = 1, compactors = 1, config = { replication_catchup_enabled = false } },
  closing = "short",

  run = function(c)
    local writer, compactor = c:node("writer-1"), c:node("compactor-1")
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    c:go(function() c:compact{ inputs = 2, timeout = "1m" } end)
    local _, output = c:wait_event("file-stored", { node = compactor })
    c:check(output, "the compactor stores no output")
    compactor:pause("2s")
    for _, node in ipairs{ writer, c:node("reader-1") } do c.net:link(node, compactor, { bandwidth = "1Mbit/s" }) end
    writer:flush{ path = output, bytes = "5MB" }
    c:sleep("10s")
    compactor:kill()
    compactor:start()
    c:sleep("5s")
    c:compact{ inputs = 2, timeout = "2m" } -- The checker counts the rows again when their files change.
    c:sleep("1m")
    c:check(compactor:sha256(output) == writer:sha256(output), "the flush has not arrived")
  end,
}
