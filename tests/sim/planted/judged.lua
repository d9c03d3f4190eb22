-- Planted failures that only the scenario's own checks detect, among random faults that are unrelated to
-- them. `what` chooses the check.
local judgements = {}

-- Fails on any single stop, kill or rotation.
function judgements.down(c)
  c:always("all are up", function() return #c:nodes{ up = true } == 6 end, { every = "1s" })
end

-- Fails when two outages overlap.
function judgements.two_down(c)
  c:always("at most one is down", function() return #c:nodes{ up = true } >= 5 end, { every = "1s" })
end

-- Fails when the leader changes.
function judgements.leader(c)
  local first = c:leader().id
  c:always("writer-1 leads", function()
    local leader = c:leader()
    return leader == nil or leader.id == first
  end, { every = "1s" })
end

-- Fails when a pull fails.
function judgements.failed(c)
  c:always("no pull fails", function()
    for _, node in ipairs(c:readers()) do
      if (node:stats().failed or 0) > 0 then return false end
    end
    return true
  end, { every = "1s" })
end

return {
  name = "planted-judged",
  about = "A judgement that one or two decisions of many break.",
  params = { what = "down" },
  closing = "short",
  cluster = { writers = 2, readers = 4 },
  limit = "1h",
  run = function(c)
    judgements[c.params.what](c)
    c:every("2s", function() pcall(c.flush, c, { bytes = "1KiB..64KiB" }) end)
    c:nemesis{ every = "1s..4s", heal = "2s..10s", until_ = "90s", max_down = 2, swarm = false }
    c:sleep("95s")
  end,
}
