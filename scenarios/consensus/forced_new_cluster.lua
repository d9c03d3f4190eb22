-- Three of five voters lose their volumes at once, so no leader can be elected. The operator restarts a survivor with
-- --force-new-cluster, which is safe even if the node crashes meanwhile. The other survivor and the three empty pods
-- must follow it automatically and become voters: in the end the cluster works without both survivors.
return {
  name = "consensus-forced-new-cluster",
  about = "After the majority is lost for good, a cluster that is forced from a survivor keeps all files, and the "
    .. "others get their votes back.",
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
    c:check(c:leader() == nil, "somebody leads without a majority")

    survivor:stop()
    survivor:start{ force_new_cluster = 2 }
    c:sleep("1us..1ms") -- the power fails, before or after the new log is on the disk
    survivor:kill()
    survivor:start{ force_new_cluster = 2 }
    for _, n in ipairs(c:nodes()) do c:wait(function() return n:ready() end, "2m", n.id .. " is ready") end
    c:settle("2m")
    c:check(#c:manifest() == 13, "files of before, or of the time without a leader, are not in the manifest")

    survivor:kill()
    c:node("reader-3"):kill()
    c:node("writer-1"):flush{ bytes = "10KiB" }
    c:wait(function() return #c:manifest() == 14 end, "1m", "the new pods elect a leader by themselves")
    survivor:start()
    c:node("reader-3"):start()
    c:settle("2m")
  end,
}
