-- Two of three voters restart on full volumes, so every commit needs the log of one of them. If the log had lost its space,
-- the deletion that makes room could never be committed. tests/uv/full_volume.sh shows the same of real nodes.
return {
  name = "storage-restart-on-a-full-volume",
  about = "Nodes that restart on full volumes become ready, keep their logs, and fetch what they lack once deletions "
    .. "make room.",
  phase = 3,
  cluster = { writers = 1, readers = 2 },
  expect = { lost = 0 },

  run = function(c)
    local old = c:flush{ files = 4, bytes = "1MiB" }
    c:settle("1m")
    local readers = c:readers()
    for index, n in ipairs(readers) do
      n:resize("4MiB")
      if index == 1 then n:kill() else n:stop() end
      n:start()
      c:wait(function() return n:ready() end, "30s", n.id .. " is ready on a full volume")
    end

    local new = c:flush{ files = 1, bytes = "1MiB" }
    c:sleep("10s")
    c:check(not readers[1]:has(new[1]) and not readers[2]:has(new[1]), "a file fits on a full volume")
    c:delete(old[1])
    c:delete(old[2])
    c:settle("10m")
  end,
}
