-- Both peers of a writer claim a file that is gone or damaged on their disks, and the writer stops. The disks are slow,
-- so that verifying all files takes about 8 s once the second batch is there.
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
  about = "A stopping node waits briefly for peers to verify their copies. Once a damaged copy is found, it waits until all are verified.",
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

    for _, path in ipairs(c:flush{ files = 64, bytes = "64KiB" }) do paths[#paths + 1] = path end
    c:settle("2m")
    c:check(timed_restart(c, writer) < 3, "the stop waited for the verification of a large data set")

    -- Peers begin at one end of the list, and reach the other only if the damage makes the writer wait.
    table.sort(paths)
    damage(paths[1])
    damage(paths[#paths])
    writer:stop{ volume = "lost" }
  end,
}
