-- Helpers that read a controller's state as `kubectl get` would, so that scenarios can check their own setup.
local watch = {}

-- The events with this reason, oldest first.
function watch.events(controller, reason)
  local found = {}
  for _, event in ipairs(controller:events()) do
    if event.reason == reason then found[#found + 1] = event end
  end
  return found
end

-- The pods that these events are about, as in "zk-2 zk-1".
function watch.pods(controller, reason)
  local names = {}
  for index, event in ipairs(watch.events(controller, reason)) do names[index] = event.pod end
  return table.concat(names, " ")
end

-- Samples the number of ready pods twice a second from now on. Returns a function that gives the minimum so far.
function watch.fewest_ready(c, controller)
  local fewest = math.huge
  c:every("500ms", function() fewest = math.min(fewest, controller:status().readyReplicas) end)
  return function() return fewest end
end

return watch
