-- The cases of test_outcome.sh, whose figures are known by construction.
local cases = {}

function cases.cut_off(c, writer)
  c.net:isolate(writer)
  writer:flush { files = 5 }
  c:sleep("2m")
  c.net:heal()
  c:settle()
  writer:flush { files = 15 }
  c:settle()
end

function cases.refused(c, writer)
  c:at("1s", function() writer:kill() end)
  c:at("5s", function() writer:start() end)
  writer:flush { files = 3, every = "2s" }
  c:settle()
end

function cases.lost_merge(c, writer)
  writer:flush { files = 4 }
  c:settle()
  c:compact { inputs = 4 }
  c:settle()
  for _, node in ipairs(c:nodes()) do node:remove(node:files()[1]) end
end

function cases.set_up(c, writer)
  c.net:isolate(writer)
  writer:flush { files = 5 }
  c:sleep("30s")
  c.net:heal()
  c:settle()
  c:clients { rate = "60/min" }
  c:sleep("10s")
end

function cases.attacks(c, writer)
  local fetch = { type = "FetchFile", path = writer:flush()[1] }
  c:settle()
  c:attacker { member = c:node("reader-1") }:send(writer, fetch)
  c:attacker():send(writer, fetch)
  c:attacker():send(writer, "no frame")
end

function cases.slow_link(c, writer)
  c:node("reader-1"):restart()
  c.net:link("all", c:node("reader-2"), { bandwidth = "1Mbit/s", loss = 0.001 })
  writer:flush { files = 60, bytes = "1MiB", rate = "60/min" }
end

function cases.slow_for_a_while(c)
  c:clients { rate = "60/min" }
  c:node("reader-1"):disk { slow = "3s", for_ = "1m" }
  c:sleep("2m")
end

function cases.no_majority(c)
  c:clients { rate = "60/min" }
  c:sleep("10s")
  for _, reader in ipairs(c:readers()) do reader:kill() end
  c:sleep("1m")
end

function cases.stuck(c, writer)
  cases.lost_merge(c, writer)
  c:wait(function() return false end, "1s")
end

function cases.plain(_, writer) writer:flush { files = 3 } end

---@type replisim.Scenario
return {
  name = "outcome",
  params = { case = "plain" },
  closing = "short",
  cluster = { writers = 1, readers = 2 },
  run = function(c) cases[c.params.case](c, c:node("writer-1")) end,
}
