-- Tests what the journal of arc-27.01 means for clients whose rows are in a write-ahead log (sim/workload/ingest.c).
---@type table<string, fun(c: replisim.Cluster, writer: replisim.Node, clients: replisim.Clients)>
local cases = {}

--- Checks that the reader has the rows of one registered file, and has them once.
---@param c replisim.Cluster
local function expect_one_file(c)
  c:sleep("1m")
  c:check(#c:manifest() == 1, ("%d files are registered"):format(#c:manifest()))
  local answer = c:node("reader-1"):query()
  c:check(answer.complete and answer.duplicated == 0, "the reader's answer is wrong")
end

-- The next process flushes the replayed rows before it knows a leader.
function cases.replayed_rows_are_registered(c, writer, clients)
  clients:write()
  c:sleep("1s")
  writer:kill{ host = false }
  writer:start{}
  expect_one_file(c)
end

-- The kill comes after the file is on the disk, and before it is in the journal. That file stays on the writer.
function cases.interrupted_flush_is_repeated(c, writer, clients)
  clients:write()
  c:check(c:wait_event("file-stored", { node = writer }), "the writer stores no file")
  writer:kill{ host = false }
  c:check(#writer:files() == 1, "the kill came too early")
  writer:start{}
  expect_one_file(c)
  c:check(writer:query().duplicated > 0, "the writer does not read both files")
end

function cases.reader_gets_no_stream(c, _, clients)
  clients:write()
  expect_one_file(c)
end

return {
  name = "outbox-clients",
  about = "With a write-ahead log on all nodes of arc-27.01, each acknowledged row is registered once.",
  params = { case = "replayed_rows_are_registered" },
  cluster = { writers = 1, readers = 1, release = "arc-27.01", config = { ["wal.enabled"] = true } },
  closing = "short",
  expect = { accept = { "arc-27.01" }, lost = 0, at_most = { unregistered = 0 } },
  run = function(c)
    local clients = c:clients{ rate = 1 }
    clients:stop()
    cases[c.params.case](c, c:node("writer-1"), clients)
  end,
}
