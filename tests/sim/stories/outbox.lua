-- Tests the journal and the retries with which a writer of arc-27.01 registers its files
-- (protocol/node/flush/node_outbox.c). writer-1 leads, and writer-2 flushes.
local OLD, NEW = "arc-26.09", "arc-27.01"

---@type table<string, fun(c: replisim.Cluster, writer: replisim.Node)>
local cases = {}

--- Leaves two files on the writer that it could not register. It has lost its leader by then, so no request is in the
--- network.
---@param c replisim.Cluster
---@param writer replisim.Node
---@return string[] paths
local function flush_in_isolation(c, writer)
  c.net:isolate(writer)
  c:sleep("5s")
  local paths = writer:flush{ files = 2 }
  c:sleep("1s")
  return paths
end

---@param c replisim.Cluster
---@param count integer
local function expect_registered(c, count)
  c.net:heal()
  c:sleep("40s")
  c:check(#c:manifest() == count, ("%d files are registered, not %d"):format(#c:manifest(), count))
end

function cases.stop_keeps_journal(c, writer)
  flush_in_isolation(c, writer)
  writer:stop{ grace = "1m" }
  writer:start{}
  expect_registered(c, 2)
end

function cases.written_back_before_power_loss(c, writer)
  flush_in_isolation(c, writer)
  c:sleep("30s")
  writer:kill{ host = true }
  writer:start{}
  expect_registered(c, 2)
end

function cases.wal_syncs_journal(c, writer)
  writer:restart{ config = { ["wal.enabled"] = true } }
  c:sleep("10s")
  flush_in_isolation(c, writer)
  writer:kill{ host = true }
  writer:start{}
  expect_registered(c, 2)
end

function cases.kill_before_append(c, writer)
  c:go(function() writer:flush{ files = 1 } end)
  c:wait_event("file-stored", { node = writer })
  writer:kill{ host = false }
  writer:start{}
  expect_registered(c, 0)
  c:check(#writer:files() == 1, "the file is not on the disk")
end

function cases.missing_file_is_dropped(c, writer)
  writer:remove(flush_in_isolation(c, writer)[1])
  c:sleep("10s")
  expect_registered(c, 1)
end

-- The file is fresh, so only the check after the commit notices that it is gone.
function cases.vanished_file_is_deleted(c, writer)
  c.net:link(writer, "writer-1", { latency = "50ms" })
  writer:remove(writer:flush{ files = 1 }[1])
  c:wait(function() return #c:manifest() == 1 end, "5s", "the file is registered")
  expect_registered(c, 0)
end

function cases.settled_file_stays_deleted(c, writer)
  local path = writer:flush{ files = 1 }[1]
  expect_registered(c, 1)
  writer:kill{ host = false }
  c:node("writer-1"):propose{ type = "DeleteFile", path = path }
  writer:start{}
  expect_registered(c, 0)
end

function cases.roll_back_ignores_journal(c, writer)
  flush_in_isolation(c, writer)
  writer:restart{ release = OLD }
  expect_registered(c, 0)
  writer:restart{ release = NEW }
  expect_registered(c, 2)
end

function cases.upgrade_ignores_older_files(c, writer)
  writer:restart{ release = OLD }
  c:sleep("10s")
  flush_in_isolation(c, writer)
  c:sleep("30s")
  writer:restart{ release = NEW }
  expect_registered(c, 0)
end

function cases.leader_checks_origin(c, writer)
  local function propose(origin)
    return writer:propose{ type = "RegisterFile", path = "db/cpu/a.parquet", size_bytes = 1,
      origin_node_id = origin }
  end
  c:check(propose("reader-1").code == "auth", "the leader accepts another origin")
  expect_registered(c, 0)
end

return {
  name = "outbox",
  about = "A writer of arc-27.01 registers exactly the files in its journal that are still on its disk.",
  params = { case = "stop_keeps_journal" },
  cluster = { writers = 3, readers = 1, release = NEW },
  closing = "short",
  expect = { accept = { OLD, NEW } },
  run = function(c) cases[c.params.case](c, c:node("writer-2")) end,
}
