-- Lowers one time limit, and checks that its effect comes within seconds. With `lowered=false` the check must fail.
local function flush_one(c)
  local path = c:node("writer-1"):flush{ bytes = 100 }[1]
  c:sleep("1s")
  return path
end

-- Leaves the only copy of a file on a node that is down, while reader-1 restarts and looks for the file.
local function lose_holder(c, reader)
  reader:stop()
  local path = c:node("writer-2"):flush{ bytes = 100 }[1]
  c:sleep("1s")
  c:node("writer-2"):kill()
  c:node("writer-1"):remove(path)
  reader:start()
end

local EFFECTS = {
  freshness_s = function(c, reader)
    reader:clock{ skew = "20s" }
    local path = flush_one(c)
    return not reader:has(path)
  end,
  names_s = function(c, reader)
    local path = flush_one(c)
    reader:remove(path)
    c:sleep("10s")
    return reader:has(path)
  end,
  rescan_s = function(c, reader)
    reader:disk{ write_error = 1 }
    local path = flush_one(c)
    c:sleep("3s")
    reader:disk{}
    c:sleep("15s")
    return reader:has(path)
  end,
  absent_peer_s = function(c, reader)
    lose_holder(c, reader)
    return c:wait_event("file-given-up", { node = reader, timeout = "90s" }) ~= nil
  end,
}

return {
  name = "time-limits",
  params = { only = "freshness_s", lowered = true },
  closing = "short",
  cluster = function(params)
    return { writers = 2, readers = 1, limits = { [params.only] = params.lowered and 3 or nil },
      config = { replication_retry_max_attempts = 1, health_check_interval = 1 } }
  end,
  expect = { at_most = { never_visible = 1 } }, -- The only holder of a file can stay down.
  run = function(c)
    c:check(EFFECTS[c.params.only](c, c:node("reader-1")), "the lowered limit takes effect")
  end,
}
