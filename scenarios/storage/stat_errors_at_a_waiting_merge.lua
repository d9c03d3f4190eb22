-- A reader that is not ready yet checks its files, and the disk fails on the output of an uncommitted merge. The reader
-- fetches that output again, but must not wait for it to become ready, because no query reads it.
local REGISTRATION = [[{"replaces":1,"file":{"path":%q,"sha256":%q,"size_bytes":1024,"database":"db",
  "origin_node_id":"writer-1","created_at":"2026-04-11T16:00:00Z"}}]]

return {
  name = "storage-stat-errors-at-a-waiting-merge",
  about = "A disk error hides the output of an uncommitted merge. The reader does not wait for that file to become ready.",
  phase = 3,
  cluster = { writers = 1, readers = 1, voters = 1 },

  run = function(c)
    local writer, reader, output = c:node("writer-1"), c:node("reader-1"), "db/cpu/merged.parquet"
    writer:put(output, 1024)
    writer:propose{ type = "RegisterFile", payload = REGISTRATION:format(output, writer:sha256(output)) }
    c:wait(function() return reader:sha256(output) ~= nil end, "10s", "the reader has the output")
    reader:stop()
    writer:flush{ bytes = "1KiB" }
    c:sleep("1s")
    writer:disk{ read_error = 1 } -- so the reader does not get ready
    reader:start()
    c:sleep("1s")

    local awaited = reader:status().catchup_inflight
    reader:disk{ stat_error = 1 }
    reader:scrub()
    c:sleep("100ms")
    c:check(not reader:ready() and reader:status().catchup_inflight <= awaited, "the reader waits for the output")
    reader:disk{}
    writer:disk{}
    c:delete(output)
    c:settle("3m")
  end,
}
