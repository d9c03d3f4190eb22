-- A full disk holds two partial downloads: one waits for the next pull, the other for its next bytes. Three
-- flushes fail, and the first partial download is removed. The second file is deleted just then, so a removal is
-- still in progress when the flushes have cleaned up: its completion has to wake them. Later a rewrite finds no
-- room even for the note that records it.
return {
  name = "storage-room-comes-late",
  about = "Flushes and a rewrite run out of space on a disk with partial downloads. They succeed once those are removed.",
  phase = 3,
  cluster = { writers = 3, readers = 0, consensus = { kind = "ideal", delay = "5ms..50ms" } },
  closing = "short",

  run = function(c)
    local writer, away, stalling = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")

    local function begin_pull(holder, duration)
      c.net:link(holder, { writer, holder == away and stalling or away }, { bandwidth = "100kB/s" })
      local path = holder:flush{ bytes = "2MB" }[1]
      c:sleep(duration)
      return path
    end

    local function leave_beginning()
      begin_pull(away, "3s")
      away:kill{ host = false }
      c:sleep("10s")
    end

    leave_beginning()
    local deleted = begin_pull(stalling, "1s") -- it holds less than a flush needs, so it does not yield
    c.net:link(stalling, writer, { stall = "30s" })
    c:sleep("1s")
    writer:disk{ free = "0B", slow = "1s" }
    local stored = {}
    for _ = 1, 3 do
      c:go(function()
        local paths = writer:flush{ bytes = "200kB" }
        stored[#stored + 1] = paths[1]
      end)
    end
    c:sleep("2300ms") -- each has opened its file and failed to write
    c:delete(deleted)
    c:wait(function() return #stored == 3 end, "20s", "all flushes are stored once there is room")
    writer:disk{}
    c.net:heal()
    away:start()
    c:settle("5m")

    leave_beginning()
    local former = writer:sha256(stored[1])
    writer:disk{ free = "0B" }
    writer:rewrite(stored[1], { bytes = 0 }) -- Only the note needs room.
    c:check(writer:sha256(stored[1]) ~= former, "a partial download kept a writer from rewriting")
    writer:disk{}
    c.net:heal()
    away:start()
  end,
}
