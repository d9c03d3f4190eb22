-- A survivor that restarts as the only voter listens for a leader before it leads. The former members start at the same
-- time and have a majority of the old cluster, so it must reach them before they elect a leader.
return {
  name = "regression-survivor-restarts-before-others-follow",
  about = "The survivor of a forced cluster leads again before the former members can elect one of their own.",
  cluster = { writers = 3, readers = 2, voters = 3 },
  network = { latency = "200us..20ms" },
  closing = "short",

  run = function(c)
    local survivor = c.rng:pick(c:writers())
    for _, n in ipairs(c:nodes()) do n:kill() end
    survivor:start{ force_new_cluster = true }
    c:sleep("1s")
    survivor:flush{ files = 2, bytes = "1KiB" }
    c:sleep("1s")
    survivor:kill()
    for _, n in ipairs(c:nodes()) do n:start() end
    c:wait(function() return c:leader() == survivor end, "950ms", "the survivor leads")
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
  end,
}
