-- A pod starts on the volume of another cluster with the same secret, whose log is longer and has a higher term. If it
-- were admitted, it would keep the other cluster's manifest, report ready, and pass that manifest on as a leader.
return {
  name = "consensus-volume-of-another-cluster",
  about = "A node on another cluster's volume ends before it takes part, and joins once it has an empty volume.",
  phase = 3,
  cluster = { writers = 2, readers = 1 },
  expect = { lost = 0 },

  run = function(c)
    -- A sole voter elects itself when it starts.
    local is_alone = c.rng:chance(0.5)
    local other = c:cluster{ name = "former", writers = 1, readers = is_alone and 0 or 2 }
    other:flush{ files = 12, bytes = "1KiB" }
    other:settle("1m")
    local source = c.rng:chance(0.5) and other:leader() or c.rng:pick(other:nodes())
    for _ = 1, 3 do
      source:restart()
      other:settle("1m")
    end
    if c.rng:chance(0.5) then other:truncate_log() end
    local foreign = source:snapshot_volume()

    c:flush{ files = 4, bytes = "1KiB" }
    c:settle("1m")
    local n = c.rng:pick(c:nodes())
    n:stop()
    c:wait(function() return c:leader() ~= nil end, "30s", "the others have a leader")
    local leader = c:leader()
    n:restore_volume(foreign, { from = source })
    n:start()
    c:sleep("30s")
    c:check(not n:up(), n.id .. " still runs on the volume of another cluster")
    c:check(c:leader() == leader, "the leader was deposed")

    n:replace{ volume = "lost" }
    c:settle("2m")
  end,
}
