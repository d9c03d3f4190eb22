-- Helpers that flush files while pods are rotated, and check where the files end up.
local load = {}

-- Flushes a small file at intervals of `every`. Returns a function that stops the load and returns the paths.
function load.start(c, every)
  local paths, is_wanted, is_over = {}, true, false
  c:go(function()
    while is_wanted do
      for _, path in ipairs(c:flush{ bytes = "4KiB" }) do paths[#paths + 1] = path end
      c:sleep(every)
    end
    is_over = true
  end)
  return function()
    is_wanted = false
    c:wait(function() return is_over end, "5m", "the last flush ends")
    return paths
  end
end

-- The paths of all registered files.
function load.registered(c)
  local paths = {}
  for index, entry in ipairs(c:manifest()) do paths[index] = entry.path end
  return paths
end

local function count_copies(c, paths)
  local nodes, copies = c:nodes{ up = true }, 0
  for _, node in ipairs(nodes) do
    for _, path in ipairs(paths) do copies = copies + (node:has(path) and 1 or 0) end
  end
  return copies, #nodes * #paths
end

-- Waits until every running node has these files; every release that rescans does so within five minutes. This and
-- `leaves` use waits, so that `scenario-check` only means that a scenario did not go as its header describes.
function load.arrives(c, paths)
  c:check(#paths > 0, "no file was stored")
  c:settle("6m")
  local copies, wanted = count_copies(c, paths)
  c:wait(function() return copies == wanted end, "1ms", "all stored files are on all nodes")
end

-- Requires that no running node has any of these deleted files a minute from now.
function load.leaves(c, paths)
  c:sleep("1m")
  local copies = count_copies(c, paths)
  c:wait(function() return copies == 0 end, "1ms", "the deleted files have left all nodes")
end

return load
