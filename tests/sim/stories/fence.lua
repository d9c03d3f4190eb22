-- Cases for tests/sim/workload/fence.sh: the ingest fence, forwarded writes and the failover of Arc 27.01. In each
-- case writer-1 begins as the leader and the primary.
local cases = {}

-- Sends one write to each running writer, and returns how many were acknowledged at once.
local function count_accepted(c, clients)
  local before = clients:status().acknowledged
  for _ in ipairs(c:nodes{ role = "writer", up = true }) do clients:write() end
  return clients:status().acknowledged - before
end

local function check_time(c, what, low_s, high_s, condition)
  local began = c:now()
  while not condition() and c:now() - began <= high_s do c:sleep("50ms") end
  local took_s = c:now() - began
  c:check(took_s >= low_s and took_s <= high_s, ("%s after %.2f s"):format(what, took_s))
end

local function has_other_primary(c, former)
  return function() return (c:primary() or former) ~= former end
end

function cases.standbys_forward(c, clients, first, second)
  c:check(count_accepted(c, clients) == 3, "all writers take writes")
  c:sleep(10)
  for _, path in ipairs(first:files()) do c:check(path:find("writer-1", 1, true), path) end
  c:check(#first:files() == 1, "the primary has made the only file")
  c:check(first:ready("/ready/write") and not second:ready("/ready/write"), "/ready/write")
  c:check(second:ready("/ready/read"), "/ready/read")
  second:flush{}
  c:check(#second:files() == 2, "a direct flush does not pass through the fence")
end

function cases.old_standby_keeps_its_writes(c, clients, _, second)
  c:check(count_accepted(c, clients) == 3, "all writers take writes")
  c:sleep(10)
  c:check(#second:files() == 2, "the old standby has made a file of its own")
  c:check(not second:ready("/ready/read"), "an old version has no /ready/read")
end

function cases.old_primary_takes_forwards(c, clients, first)
  c:check(count_accepted(c, clients) == 3, "all writers take writes")
  c:sleep(10)
  c:check(#first:files() == 1, "the primary has made the only file")
end

-- The leader steps down within two election timeouts, and its silence counts from then.
function cases.isolated_primary(c, clients, first, second)
  local silence_s = c.params.silence
  c.net:isolate(first)
  check_time(c, "the fence closes", silence_s, silence_s + 2.5,
    function() return not first:ready("/ready/write") end)
  c:check(count_accepted(c, clients) == 0, "no writer takes writes")
  check_time(c, "the failover", 22 - silence_s, 36 - silence_s, has_other_primary(c, first))
  c:check(c:primary() == second, "the lowest id is promoted")
  c:sleep(1)
  c:check(count_accepted(c, clients) == 2, "only the isolated writer refuses")
  c.net:heal()
  check_time(c, "it forwards", 2, 12, function() return count_accepted(c, clients) == 3 end)
end

function cases.no_failover(c, clients, first)
  c.net:isolate(first)
  c:sleep("2m")
  c:check(first:ready("/ready/write"), "the fence needs no contact")
  c:check(count_accepted(c, clients) == 1, "only the primary takes writes")
  first:kill()
  c.net:heal()
  c:sleep("2m")
  c:check(count_accepted(c, clients) == 0, "no writer takes writes")
  first:start()
  check_time(c, "writes resume", 0, 15, function() return count_accepted(c, clients) == 3 end)
end

-- A leave notice that reaches a leader vacates the role, and then each writer takes its own writes.
function cases.primary_that_follows_stops(c, clients, first, second)
  c:transfer_leader(second)
  c:sleep(2)
  first:stop()
  c:sleep("500ms")
  c:check(count_accepted(c, clients) == 2, "the other writers take writes")
  check_time(c, "a primary is elected", 0, 5, has_other_primary(c, first))
end

function cases.cooldown(c, _, first, second, third)
  c:transfer_leader(third)
  first:kill()
  check_time(c, "the first failover", 24, 36, has_other_primary(c, first))
  first:start()
  c:sleep(6)
  second:kill()
  check_time(c, "the second failover", c.params.rest, c.params.rest + 6, has_other_primary(c, second))
end

-- Consensus goes on over its old connections, but the leader refuses commands that are signed with a wrong clock.
function cases.barrier_is_refused(c, _, first, second)
  c:transfer_leader(second)
  c:sleep(2)
  c.net:isolate(first)
  check_time(c, "the fence closes", 0, 4, function() return not first:ready("/ready/write") end)
  first:clock{ skew = "1h" }
  c.net:heal()
  c:sleep(12)
  c:check(not first:ready("/ready/write"), "the fence stays closed without a barrier")
  first:clock{ skew = 0 }
  check_time(c, "the fence opens", 0, 1, function() return first:ready("/ready/write") end)
end

-- A follower finds the primary unhealthy just before it is elected, and must still make three checks of its own.
function cases.follower_does_not_count(c, _, first, second, third)
  c:transfer_leader(third)
  first:kill()
  check_time(c, "the failure", 0, 30, function() return second:members()[first.id] ~= "healthy" end)
  c:transfer_leader(second)
  check_time(c, "the failover", 10, 15.5, has_other_primary(c, first))
end

function cases.forward_hangs(c, clients, first, second)
  c:transfer_leader(second)
  first:pause("3s")
  clients:write()
  c:sleep(4)
  local status = clients:status()
  c:check(status.acknowledged == c.params.acknowledged and status.refused == 1 - status.acknowledged,
    "the write waits for the primary until its timeout")
end

-- Both standbys have a connection to the primary, so their writes outlast the time limit for a new one.
function cases.forward_uses_idle_connection(c, clients, first, second, third)
  c:transfer_leader(second)
  c:check(count_accepted(c, clients) == 3, "all writers take writes")
  c.net:partition(first, { second, third }, { for_ = "6s" })
  c:check(count_accepted(c, clients) == 1, "the forwarded writes hang")
  c:sleep(7)
  c:check(clients:status().acknowledged == 6, "the writes wait for the link")
end

function cases.standalone_keeps_its_writes(c, clients, first, second)
  second:restart{ config = { role = "standalone" } }
  c:sleep(5)
  c:check(count_accepted(c, clients) == 3, "all nodes take writes")
  c:sleep(10)
  c:check(#second:files() == 2, "the standalone node has made a file of its own")
  c:check(second:ready("/ready/write"), "/ready/write")
  c.net:isolate(second)
  c:sleep(20)
  c:check(count_accepted(c, clients) == 3, "it takes writes without a leader")
  c.net:heal()
  c:sleep(10)
  first:kill()
  check_time(c, "the failover", 24, 40, has_other_primary(c, first))
  c:check(c:primary() ~= second, "it is not promoted")
end

return {
  name = "fence",
  params = { case = "standbys_forward", old = "none", silence = 7.5, acknowledged = 1, rest = 54 },
  cluster = function(params)
    return { writers = 3, readers = 0, release = "arc-27.01",
      config = { failover_enabled = true, ["ingest.max_buffer_age_ms"] = 5000 },
      releases = params.old ~= "none" and { [params.old] = "arc-26.09" } or nil }
  end,
  closing = "short",
  expect = function(params)
    -- `no_failover` kills the primary while a write is in its buffer.
    return { properties = "report", lost = params.case == "no_failover" and 1 or nil }
  end,
  run = function(c)
    local clients = c:clients{ rate = 1 }
    clients:stop()
    c:check(c:primary() == c:node("writer-1"), "writer-1 begins as the primary")
    c:sleep("1s..6s")
    cases[c.params.case](c, clients, c:node("writer-1"), c:node("writer-2"), c:node("writer-3"))
  end,
}
