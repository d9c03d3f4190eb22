-- A sender gives up on a registration, and the network delivers it after a newer one. This is the shared body of
-- late_forward.lua ("direct"), late_forward_to_former_leader.lua ("leadership") and
-- late_forward_of_former_life.lua ("life"). The versions are plain flushes, because a late rewrite would be
-- refused for its version alone.
local function lsn(c, path)
  for _, entry in ipairs(c:manifest()) do
    if entry.path == path then
      return entry.lsn
    end
  end
  return 0
end

local function wait_beyond(c, path, before)
  c:wait(function() return lsn(c, path) > before end, "30s")
  return lsn(c, path)
end

local ways = {}

function ways.direct(c, _, writer)
  local path = writer:flush{ files = 1, bytes = "10KiB" }[1]
  c:sleep("7s")
  c.net:heal()
  local registered = wait_beyond(c, path, 0)
  writer:flush{ path = path, bytes = "10KiB" }
  return path, wait_beyond(c, path, registered)
end

-- In the next two variants, the sent version is overwritten before it is registered. So no leader can recognize the
-- late command as a duplicate: only its connection shows that it is old.
function ways.leadership(c, leader, writer)
  local path = c:manifest()[1].path
  local first = lsn(c, path)
  writer:flush{ path = path, bytes = "10KiB" }
  writer:flush{ path = path, bytes = "10KiB" }
  c:sleep("7s")
  c:transfer_leader("reader-1")
  local registered = wait_beyond(c, path, first)
  writer:flush{ path = path, bytes = "10KiB" }
  local rewritten = wait_beyond(c, path, registered)
  c:transfer_leader(leader)
  c.net:heal()
  return path, rewritten
end

-- The sender is killed. The next process registers the file that it finds on disk, and then another version.
function ways.life(c, _, writer)
  local path = c:manifest()[1].path
  local registered = lsn(c, path)
  writer:flush{ path = path, bytes = "10KiB" }
  writer:flush{ path = path, bytes = "10KiB" }
  c:sleep("7s")
  writer:kill{ host = false }
  c:sleep("2s")
  writer:start()
  c:sleep("1s")
  c.net:heal()
  local recovered = wait_beyond(c, path, registered)
  writer:flush{ path = path, bytes = "10KiB" }
  return path, wait_beyond(c, path, recovered)
end

return function(way)
  return function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    writer:flush{ files = 1, bytes = "10KiB" } -- the connection to the leader is open from here on
    c:settle("1m")
    c:sleep(10 - c:now())
    c.net:partition(writer, leader, { oneway = true })
    local path, latest = ways[way](c, leader, writer)
    c:sleep("1m") -- longer than TCP's retransmission interval at this point
    c:check(lsn(c, path) == latest, "a late registration replaced a newer one")
    c:settle("2m")
  end
end
