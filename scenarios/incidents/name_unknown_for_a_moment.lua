-- ArcadeDB #5268. A pod was deleted and recreated. While it was gone, its name did not resolve to it; the leader
-- dialled once, failed, and dropped the object that would have dialled again. Nothing more was logged: the follower
-- stayed disconnected in a cluster that reported itself healthy. Another pod of that cluster, restarted ten minutes
-- before, had come back after 70 s.
--
-- Here: each pod in turn is rescheduled, and its name resolves to the old address for 70 s, long after the new pod is
-- up. For one pod the leader changes during that time, if another node has a vote. Members dial each other by address,
-- so names matter only when a pod asks to join: for the last pod all names are stale, and it has to retry.
return {
  name = "incident-name-unknown-for-a-moment",
  about = "A rescheduled pod's DNS name resolves to its old address for a while. The pod rejoins, even if "
    .. "the leader changes meanwhile.",
  params = { stale = "70s" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    c.net:stale_dns(c.params.stale)
    c:flush{ files = 10 }
    c:settle("1m")
    for round, id in ipairs{ "reader-1", "reader-2", "writer-1" } do
      local pod = c:node(id):replace{ identity = "stable", volume = "keep", grace = "30s" }
      if round == 2 then
        c:sleep("5s")
        c:transfer_leader(c:nodes{ votes = true }[1])
      end
      c:flush{ files = 5 }
      c:wait(function() return pod:ready() end, "5m", id .. " is ready again")
      c:settle("3m")
    end
    c:check(#c:manifest() == 25, "a file is not registered")
  end,
}
