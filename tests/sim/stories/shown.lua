-- Each scenario demonstrates a defect of Arc's releases. Release `current` must violate no property in any of them.
local stories = {}

-- behaviour.md 7.3: a file of the right size is not checked again, so c:settle times out.
function stories.same_size(c)
  local path = c:flush{}[1]
  c:settle("1m")
  c:node("writer-1"):rewrite(path)
  c:settle("2m")
end

-- wire.md 6: reading a file body has no timeout, so a stalled peer blocks the fetch.
function stories.stalled(c)
  c:node("writer-1"):hostile{ kind = "stall", after_bytes = "10KiB" }
  c:flush{ files = 3, bytes = "100KiB" }
  c:sleep("5m")
end

-- behaviour.md 1.3: an entry has a malformed hash, so a reader can never fetch it.
function stories.no_hash(c)
  c:node("writer-1"):propose{ type = "RegisterFile", path = "db/cpu/no-hash.parquet", sha256 = "none",
    size_bytes = 10, created_at = 1775923200, origin_node_id = "writer-1" }
  c:sleep("30s")
end

-- wire.md 8.1: MACs omit the message type, so a fetch whose path is a command's hash can be replayed as that command.
function stories.fetch_for_forward(c)
  local command = '{"type":8,"payload":"eyJwYXRoIjoiZGIvY3B1L3ZpY3RpbS5wYXJxdWV0IiwicmVhc29uIjoieCJ9"}'
  local hash = "c049d0424af53c8bc7b929d45693b6dc2ac27699e2779b09f364ef49689cd8fe"
  local writer, other = c:node("writer-1"), c:node("writer-2")
  local a = c:attacker{ on_path = { writer, other } }
  local cap
  c:go(function() cap = a:capture{ type = "FetchFile", from = other, to = writer } end)
  writer:flush{ path = hash }
  c:sleep("10s")
  local f = cap.fields
  a:send(writer, { type = "ForwardApply", command_json = command, node_id = f.node_id, nonce = f.nonce,
    timestamp = f.timestamp, hmac = f.hmac })
  c:sleep("5s")
end

-- wire.md 8.1: heartbeats carry no MAC before phase 4. A forged one that repeats the known state keeps a dead node
-- healthy; one with another state reports a change that no node sent.
local function send_heartbeats(c, state)
  local a = c:attacker{}
  c:node("reader-1"):kill{}
  for _ = 1, 20 do
    a:send("writer-1", { type = "Heartbeat", node_id = "reader-1", state = state })
    c:sleep("5s")
  end
end
function stories.kept_healthy(c) send_heartbeats(c, "healthy") end
function stories.told_dead(c) send_heartbeats(c, "dead") end
-- Control case without forgery: nodes go down, come back and send heartbeats again.
function stories.heard_again(c)
  c:node("reader-1"):kill{}
  c:sleep("1m")
  c:node("reader-1"):start{}
  c:node("reader-2"):pause("40s")
  c:sleep("2m")
end

-- wire.md 8.5: the leave notice of the previous process is held back until the next one is up.
function stories.late_goodbye(c)
  local reader, writer = c:node("reader-1"), c:node("writer-1")
  local a, cap = c:attacker{ on_path = { reader, writer } }, nil
  c:go(function() cap = a:capture{ type = "LeaveNotify", from = reader } end)
  a:drop{ type = "LeaveNotify" }
  reader:restart{ down = "5s" }
  c:wait(function() return reader:ready() end, "1m", "back")
  c:sleep("10s")
  a:stop()
  a:replay(cap, { to = writer })
end
-- Control case: nodes restart, and no message is held back.
function stories.restarts(c)
  for _ = 1, 3 do
    c:node("reader-1"):restart{ down = "1s" }
    c:node("writer-2"):restart{ down = "100ms" }
    c:sleep("20s")
  end
end

-- behaviour.md 8: the store maps two names to one file, whichever is written first.
function stories.two_names(c)
  c:flush{ path = "db/m/a..b" }
  c:flush{ path = "db/m/a_b" }
  c:sleep("30s")
end
function stories.two_names_turned(c)
  c:flush{ path = "db/m/a_b" }
  c:flush{ path = "db/m/a..b" }
  c:sleep("30s")
end
function stories.two_odd_names(c)
  c:flush{ path = "db/m/a..b..c" }
  c:flush{ path = "db/m/a_b..c" }
  c:sleep("30s")
end
function stories.odd_name(c)
  c:flush{ path = "db/m/a..b" }
  c:flush{ path = "db/m/a-b" }
  c:sleep("30s")
end

-- behaviour.md 10.4: a pull that is dropped because the pull queue is full is never retried.
function stories.overflow(c)
  c:flush{ files = 60 }
  c:sleep("1m")
end
local small = { replication_queue_size = 4, replication_pull_workers = 1 }

-- These limits allow each case's harm: a rewrite of the same size is not pulled, two names for one file overwrite each
-- other, and an overflow drops pulls.
local LIMITS = {
  same_size = { never_visible = 1 },
  two_names = { lost = 1, never_visible = 2 },
  two_names_turned = { lost = 1, never_visible = 2 },
  two_odd_names = { lost = 1 },
  overflow = { never_visible = "any" },
}

return {
  name = "shown",
  about = "a defect is shown by a story that waits for it to go away",
  params = { story = "same_size", release = "arc", violates = "" },
  cluster = function(p)
    return { writers = 2, readers = 2, release = p.release, config = p.story == "overflow" and small or {} }
  end,
  expect = function(p)
    if p.violates ~= "" then return { violates = p.violates, at_most = LIMITS[p.story] } end
  end,
  run = function(c) stories[c.params.story](c) end,
}
