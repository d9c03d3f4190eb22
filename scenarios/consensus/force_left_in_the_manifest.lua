-- Pods of a StatefulSet share their arguments. Both survivors start with --force-new-cluster at the same time, and the
-- option is still set at the next rolling restart. The result must be one cluster, which never splits.
return {
  name = "consensus-force-left-in-the-manifest",
  about = "Two survivors start with --force-new-cluster at once and form one cluster. The option has no "
    .. "effect on later restarts.",
  phase = 3,
  cluster = { writers = 2, readers = 3, release = "current" },
  -- The leader need not send a snapshot, and the last rule only observes.
  expect = { lost = 0, may_have_no_effect = { "a:drop" } },

  run = function(c)
    local option = { force_new_cluster = 2 }
    local survivors = { c:node("writer-2"), c:node("reader-3") }
    c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
    for _, id in ipairs{ "writer-1", "reader-1", "reader-2" } do
      c:node(id):replace{ identity = "stable", volume = "lost", grace = 0 }
    end
    for _, n in ipairs(survivors) do n:stop() end
    for _, n in ipairs(survivors) do n:start(option) end
    for _, n in ipairs(c:nodes()) do c:wait(function() return n:ready() end, "2m", n.id .. " is ready") end
    c:settle("2m")

    for _, n in ipairs(c:nodes()) do
      n:stop()
      c:flush{ bytes = "10KiB" }
      c:sleep("5s")
      local count = #c:manifest()
      -- A second forced cluster may have lower terms than the first, whose leader would then replace it unnoticed. So
      -- the node receives nothing from the leader. It then asks for votes in vain, unless it is the only voter.
      local link, has_asked = c:attacker{ on_path = { n, "all" } }, false
      link:drop{ type = "AppendEntries", to = n }
      link:drop{ type = "InstallSnapshot", to = n }
      link:drop{ type = "RequestVote", from = n, match = function()
        has_asked = true
        return false
      end }
      n:start(option)
      c:check(not c:wait_event("leader-elected", { node = n, timeout = "3s" }),
        n.id .. " leads a cluster of its own")
      c:check(has_asked, n.id .. " has not asked for votes, so the run proves nothing")
      c:check(#c:manifest() == count, n.id .. " has forced the cluster again")
      link:stop()
      c:settle("2m")
    end
    c:check(#c:manifest() == 10, "files are missing from the manifest")
  end,
}
