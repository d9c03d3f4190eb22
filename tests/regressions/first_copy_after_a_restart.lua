-- A writer crashes, and flushes as soon as it is back. Its peers still know the number of its former process.
local TYPES = { "FetchFile", "LeaveNotify" }

return {
  name = "first-copy-after-a-restart",
  about = "A request for a peer's former process costs one further connection, and no retry.",
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    c:settle("1m")
    local attacker, counts = c:attacker{ on_path = { writer, reader } }, {}
    for _, name in ipairs(TYPES) do
      counts[name] = 0
      c:go(function()
        for _ = 1, 2 do
          attacker:capture{ type = name, from = reader, to = writer }
          counts[name] = counts[name] + 1
        end
      end)
    end
    -- A heartbeat of the reader would learn the new number first.
    local function crash()
      attacker:drop{ type = "Heartbeat", from = reader, for_ = "1s" }
      writer:kill()
      writer:start()
      c:wait(function() return writer:ready() end, "1s", "the writer is ready")
    end

    crash()
    reader:stop()
    c:check(counts.LeaveNotify == 2, "the leave notice was not repeated")
    reader:start()
    c:settle("1m")
    crash()
    local path = writer:flush()[1]
    c:wait(function() return reader:has(path) end, "200ms", "the reader has the file")
    c:check(counts.FetchFile == 2, "the fetch was not repeated")
  end,
}
