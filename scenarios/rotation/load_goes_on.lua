-- A flush that is spread over time outlives the process that stores it. The only writer restarts, is killed, freezes,
-- fills its disk and is rescheduled, and in the end every requested file exists.
return {
  name = "rotation-load-goes-on",
  about = "The only writer suffers five kinds of faults during a two-minute flush. Every file is still "
    .. "stored and replicated.",
  phase = 4,
  params = { files = 120 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer, paths = c:node("writer-1"), nil
    c:go(function() paths = c:flush{ files = c.params.files, every = "1s" } end)
    c:sleep("10s")
    writer:restart{ down = "5s" }
    c:sleep("15s")
    writer:kill{ host = false }
    c:sleep("5s")
    writer:start()
    c:sleep("15s")
    writer:pause("10s")
    c:sleep("25s")
    writer:disk{ full = true }
    c:sleep("10s")
    writer:disk{}
    c:sleep("15s")
    writer:replace{ identity = "stable", volume = "keep" }
    c:wait(function() return paths end, "5m", "the flush has ended")
    c:check(#paths == c.params.files, #paths .. " files were stored")
    c:settle("5m")
    for _, path in ipairs(paths) do
      for _, reader in ipairs(c:readers()) do c:check(reader:has(path), path .. " is missing on " .. reader.id) end
    end
  end,
}
