-- A writer restarts from a snapshot in which a name is deleted. Later entries register that name again, and only this
-- writer has the new file. The writer must not remove the file before it has applied those entries.
return {
  name = "reused-name-survives-replay",
  cluster = { writers = 3 },
  closing = "short",

  run = function(c)
    local writer, others = c:node("writer-1"), { c:node("writer-2"), c:node("writer-3") }
    local path = writer:flush{ files = 1, bytes = "1KiB" }[1]
    c:settle("1m")
    c:delete(path)
    c:settle("1m")
    c:snapshot(writer)
    for _, node in ipairs(others) do c.net:link(writer, node, { bandwidth = "1Mbit/s" }) end
    writer:flush{ path = path, bytes = "20MB" }
    c:wait(function() return #c:manifest() == 1 end, "1m", "the registration")
    c:sleep("10s")
    for _, node in ipairs(c:nodes()) do node:kill() end
    writer:start()
    c:sleep("10s")
    c:check(writer:has(path), "the writer has removed the only copy")
    for _, node in ipairs(others) do node:start() end
    c:settle("20m")
  end,
}
