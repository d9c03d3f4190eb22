-- Three of five voters lose their volumes at once, so no leader can be elected. The operator restarts a survivor with
-- --force-new-cluster, which is safe even if the node crashes meanwhile. The other survivor and the three empty pods
-- must follow it automatically and become voters: in the end the cluster works without both survivors.
return {
  name = "consensus-forced-new-cluster",
  about = "The majority is lost permanently, and a new cluster is forced from a survivor. It keeps all "
    .. "files, and the other nodes become voters again.",
  phase = 3,
  cluster = { writers = 2, readers = 3, release = "current" },
  expect = { lost = 0 },

  run = function(c)
    c:flush{ files = 10, bytes = "10KiB" }
    c:settle("1m")
    for _, id in ipairs{ "writer-1", "reader-1", "reader-2" } do
      c:node(id):replace{ identity = "stable", volume = "lost", grace = 0 }
    end
    local survivor = c:node("writer-2")
    survivor:flush{ files = 3, bytes = "10KiB" }
    c:sleep("20s")
    c:check(c:leader() == nil, "there is a leader without a majority")

    survivor:stop()
    survivor:start{ force_new_cluster = 2 }
    c:sleep("1us..1ms") -- the power fails, before or after the new log is on the disk
    survivor:kill()
    survivor:start{ force_new_cluster = 2 }
    for _, n in ipairs(c:nodes()) do c:wait(function() return n:ready() end, "2m", n.id .. " is ready") end
    c:settle("2m")
    c:check(#c:manifest() == 13, "files flushed before or during the outage are not in the manifest")

    survivor:kill()
    c:node("reader-3"):kill()
    c:node("writer-1"):flush{ bytes = "10KiB" }
    c:wait(function() return #c:manifest() == 14 end, "1m", "the new pods elect a leader by themselves")
    survivor:start()
    c:node("reader-3"):start()
    c:settle("2m")
  end,
}
