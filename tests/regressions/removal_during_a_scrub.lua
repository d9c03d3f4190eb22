-- The scrub keeps reading a merge source that the node has removed, and finds the right hash. The
-- merged file is then lost, so the node needs that source again.
---@type replisim.Scenario
return {
  name = "removal-during-a-scrub",
  about = "A node does not record a file as present if it removed the file while hashing it.",
  cluster = { writers = 1, readers = 2, consensus = "ideal" },
  storage = { read = "1MiB/s", pieces = "fine" },
  closing = "short",
  run = function(c)
    local writer, reader, absent = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local source = "db/cpu/2026/04/11/16/a.parquet" -- The scrub begins with this name.
    writer:flush{ path = source, bytes = "4MiB" }
    writer:flush{ bytes = "1KiB" }
    c:settle("1m")
    absent:stop()
    local merged
    c:go(function() merged = assert(c:compact()) end)
    assert(c:wait_event("serve-begin", { node = reader })) -- The writer finds the merged copy.
    reader:scrub() -- The scrub needs 4 s for the source.
    c:wait(function() return not reader:has(source) end, "3s", "the source is removed")
    c:sleep("10s")

    for _, node in ipairs{ writer, reader } do
      assert(node:remove(merged))
      node:scrub()
    end
    absent:start()
    c:wait(function() return reader:has(source) end, "5m", "the reader fetches the source again")
  end,
}
