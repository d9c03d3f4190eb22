-- Both peers of a writer claim a file that is gone or damaged on their disks, and the writer stops. The disks are slow,
-- so that verifying all files takes about 8 s with the second batch, and 16 s with the third. Half of the stop's time is 12.5 s.
local function timed_restart(c, node)
  local began = c:now()
  node:stop{}
  local took = c:now() - began
  node:start()
  c:wait(function() return node:ready() end, "2m", "the writer is back")
  c:settle("2m")
  return took
end

return {
  name = "storage-damaged-on-both-peers",
  about = "A stopping node waits half of its time for peers to verify their copies. Once a damaged copy is found, it waits until all are verified.",
  cluster = { writers = 1, readers = 2, consensus = "ideal" },
  storage = { read = "256KiB/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local writer = c:node("writer-1")
    local function damage(path)
      for _, reader in ipairs(c:readers()) do reader[c.rng:pick{ "remove", "corrupt" }](reader, path) end
    end

    local paths = c:flush{ files = 4, bytes = "4KiB" }
    c:settle("1m")
    damage(c.rng:pick(paths))
    c:check(timed_restart(c, writer) < 2, "the shutdown continued after the copies were repaired")

    local function add_batch()
      for _, path in ipairs(c:flush{ files = 64, bytes = "64KiB" }) do paths[#paths + 1] = path end
      table.sort(paths)
      c:settle("2m")
    end

    -- Peers begin at the end of the list.
    add_batch()
    for _, reader in ipairs(c:readers()) do reader:corrupt(paths[#paths // 2]) end
    writer:replace{ identity = "stable", volume = "lost" }
    c:settle("2m")

    add_batch()
    c:check(timed_restart(c, writer) < 13.5, "the stop gave verification more than half of its time")

    -- Peers reach the beginning of the list only if the damage makes the writer wait.
    damage(paths[1])
    damage(paths[#paths])
    writer:stop{ volume = "lost" }
  end,
}
