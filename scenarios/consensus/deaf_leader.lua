-- A route breaks in one direction: the leader's heartbeats arrive, but no answer comes back. Followers see a healthy
-- leader and would wait forever, while the leader can commit nothing. It has to notice that no majority answers and
-- step down, or ingest stops until an operator intervenes.
return {
  name = "consensus-deaf-leader",
  about = "A leader that can send but not receive is replaced within seconds, and registrations continue.",
  phase = 3,
  params = { cut = "40s", within = 15, mute = false },
  cluster = { writers = 2, readers = 3 },
  breaks = { arc = "no-vain-election", phase3 = "no-vain-election", phase2 = "query-complete" },

  run = function(c)
    local leader, other = c:leader(), c:node("writer-2")
    local others = c:nodes{ role = "reader" }
    others[#others + 1] = other
    c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
    if c.params.mute then
      c.net:partition(leader, others, { oneway = true, for_ = c.params.cut })
    else
      c.net:partition(others, leader, { oneway = true, for_ = c.params.cut })
    end
    local began = c:now()
    c:wait(function() return c:leader() and c:leader() ~= leader end, "30s", "another node is the leader")
    c:check(c:now() - began < c.params.within, ("there was no leader for %.1f s"):format(c:now() - began))
    c:metric("leaderless_s", c:now() - began)
    local paths = other:flush{ files = 5, bytes = "10KiB" }
    c:wait(function() return #c:manifest() == 10 end, "15s", "files are registered while the old leader is cut off")
    c:sleep(c.params.cut)
    c:settle("2m")
    for _, path in ipairs(paths) do c:check(leader:has(path), "the old leader lacks " .. path) end
  end,
}
