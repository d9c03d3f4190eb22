-- The cases of tests/scenarios/test_alike.sh, which runs each with several releases. `case` selects one.
local cases = {}

-- The only pull fails, so the file arrives at the next rescan. With Arc, that is minutes after the scenario's end.
function cases.file_arrives_at_a_rescan(c, writer, reader)
  writer:disk{ read_error = 1 }
  local path = c:flush{ bytes = "100KiB" }[1]
  c:sleep("10s")
  c:check(not reader:has(path), "the pull did not fail")
end

-- The kill cancels the disk call that opens the staging file. A dial after that would violate cancel-stops-work.
function cases.kill_before_the_dial(c, writer, reader)
  reader:disk{ slow = "1s" }
  c:go(function() writer:flush{ bytes = "1KiB" } end)
  c:check(c:wait_event("pull-begin", { node = reader }), "the pull did not begin")
  c:sleep("1500ms")
  reader:kill()
end

-- The disk hangs while a deletion waits. Arc's stop takes 10 s at most before this step, and allows it 10 s.
function cases.stop_with_a_stuck_deletion(c, writer, reader)
  local path = writer:flush{ bytes = "1KiB" }[1]
  c:settle()
  reader:disk{ stuck = "100s" }
  c:delete(path)
  local began = c:now()
  reader:stop{ grace = "60s" }
  c:check(reader:has(path), "the deletion did not wait")
  c:check(c:now() - began < 25, "the stop waited for the deletion without a limit")
end

-- The file is deleted during its download. Opening, writing and publishing take 840 ms, so the fetch times out while
-- the node removes the file again.
function cases.timeout_while_an_unlisted_file_is_removed(c, writer, reader)
  reader:disk{ slow = "280ms" }
  local path = writer:flush{ bytes = "1KiB" }[1]
  c:check(c:wait_event("download-acked", { node = reader }), "the download did not begin")
  c:go(function() c:delete(path) end)
  c:check(c:wait_event("download-published", { node = reader }), "the download was not published")
  c:check(not c:wait_event("download-begin", { node = reader, timeout = "5s" }), "another peer was asked")
end

function cases.standalone_neighbour(c)
  c:cluster{ name = "neighbour", readers = 1, license = { clustering = false } }
end

function cases.neighbour_without_a_majority(c)
  local nodes = c:cluster{ name = "neighbour", writers = 3, readers = 0 }:nodes()
  c:sleep("20s")
  nodes[2]:kill()
  nodes[3]:kill()
end

return {
  name = "alike",
  params = { case = "file_arrives_at_a_rescan" },
  cluster = { writers = 1, readers = 2, config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c) cases[c.params.case](c, c:node("writer-1"), c:node("reader-1")) end,
}
