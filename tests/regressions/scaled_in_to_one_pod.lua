-- Five minutes after the third voter has left, the next stop removes it. The rest is a cluster of two.
---@type replisim.Scenario
return {
  name = "scaled-in-to-one-pod",
  about = "Three pods on emptyDirs are scaled in to two, rolled, scaled in to one, and scaled out.",
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  run = function(c)
    local set = c:statefulset{ name = "db", role = "writer", readinessProbe = {} }
    local function add_file()
      c:check(#set:pod(0):flush{ bytes = "1KiB" } == 1, "the writer refuses a file")
      c:settle("1m")
      c:check(c:leader() ~= nil, "the cluster has no leader")
    end
    -- The pod that stops first is a follower in one round, and the leader in the other.
    for ordinal = 0, 1 do
      add_file()
      set:scale(2)
      c:sleep("310s")
      if c:leader() ~= set:pod(ordinal) then c:force_election() end
      set:rollout{}
      add_file()
      set:scale(1)
      c:sleep("2m")
      add_file()
      set:scale(3)
    end
    add_file()
  end,
}
