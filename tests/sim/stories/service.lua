-- The cases of tests/sim/truth/test_service.c. `story` selects one.
local stories = {}

local function statefulsets(c, reader_fields)
  local sets = {}
  for _, role in ipairs{ "writer", "reader", "compactor" } do
    local fields = {
      name = "db-" .. role, role = role, podManagementPolicy = "Parallel", publishNotReadyAddresses = true,
      volumeClaimTemplates = {}, start_delay = 2, readinessProbe = { path = c.params.path, periodSeconds = 1 },
    }
    for key, value in pairs(role == "reader" and reader_fields or {}) do fields[key] = value or nil end
    if #c:nodes{ role = role } > 0 then sets[role] = c:statefulset(fields) end
  end
  return sets
end

function stories.quiet(c)
  statefulsets(c)
  c:flush{ files = 6, bytes = "20KiB", every = "3s" }
  c:sleep(20)
end

function stories.merge(c)
  statefulsets(c)
  c:compact{ inputs = 2 }
  c:sleep(40)
end

function stories.refill(c)
  statefulsets(c, { volumeClaimTemplates = false }).reader:pod(0):delete_pod()
  c:sleep(90)
end

function stories.compactor_cut_off(c)
  local compactor = statefulsets(c).compactor:pod(0)
  c.net:isolate(compactor)
  c:flush{ bytes = "1KiB" }
  c:sleep(30)
end

function stories.reader_cut_off(c)
  c.net:isolate(statefulsets(c).reader:pod(0))
  c:flush{ files = 2, bytes = "1KiB" }
  c:sleep(30)
end

function stories.pause_all(c)
  statefulsets(c)
  for _, node in ipairs(c:nodes()) do node:pause(2) end
  c:sleep(30)
end

function stories.flap(c)
  local reader = statefulsets(c).reader:pod(0)
  for _ = 1, 300 do
    reader:pause("50ms")
    c:sleep("200ms")
  end
end

function stories.standalone(c)
  statefulsets(c).reader:rollout{ config = { enabled = false } }
  c:flush{ files = 3, bytes = "1KiB" }
  c:sleep(30)
end

function stories.writer_cut_off(c)
  local writer = statefulsets(c).writer:pod(0)
  c.net:isolate(writer)
  c:sleep(5)
  writer:flush{ files = 2, bytes = "1KiB" }
  c:sleep(30)
end

-- Arc learns of deletions only from the log, so a reader that gets a snapshot keeps the sources of a merge.
function stories.missed_merge(c)
  local reader = statefulsets(c).reader:pod(0)
  local machine = c:machine(reader:pod().machine)
  machine:power_off()
  c:sleep(5)
  c:compact{ inputs = 2 }
  c:sleep(20)
  c:truncate_log()
  machine:recover()
  c:sleep(40)
end

function stories.no_controller(c)
  c:sleep(1)
end

-- The writer's Node fails `after` a flush that nobody could copy.
local function fail_writer(c, fail)
  local writer = statefulsets(c).writer:pod(0)
  writer:flush{ bytes = "3MiB" }
  c:sleep(c.params.after)
  fail(c:machine(writer:pod().machine), writer)
  c:sleep(20)
end

function stories.power_off(c)
  fail_writer(c, function(machine) machine:power_off() end)
end

function stories.power_cycle(c)
  fail_writer(c, function(machine)
    machine:power_off()
    c:sleep(30)
    machine:recover()
  end)
end

function stories.destroy(c)
  fail_writer(c, function(machine, writer)
    machine:power_off()
    c:sleep(30)
    writer:replace{ volume = "lost", identity = "stable" }
  end)
end

function stories.random(c)
  local rng = c.rng
  statefulsets(c, { volumeClaimTemplates = rng:chance(0.5) and {} })
  c:every("1s..3s", function()
    local writer = rng:pick(c:writers())
    if writer:up() then pcall(writer.flush, writer, { bytes = "1KiB..100KiB" }) end
  end)
  c:every("3s..9s", function() pcall(c.compact, c, { inputs = "2..4", timeout = "20s" }) end)
  c:nemesis{ every = "5s..15s", until_ = "100s" }
  c:every("10s..40s", function()
    local node = rng:pick(c:nodes())
    if node:pod() then node:delete_pod{ force = rng:chance(0.2) } end
  end)
  c:sleep(120)
end

return {
  name = "service",
  params = {
    story = "quiet", writers = 1, readers = 2, path = "/ready", gate = false, after = 1,
    tolerance = "10s", properties = "report",
  },
  cluster = function(params)
    return {
      writers = params.writers, readers = params.readers, compactors = 1, files = { count = 10, bytes = "200KiB" },
      config = { query_gate_on_catchup = params.gate },
    }
  end,
  network = { bandwidth = "100KiB/s" },
  closing = "short",
  expect = function(params) return { lag_tolerance = params.tolerance, properties = params.properties } end,
  run = function(c) stories[c.params.story](c) end,
}
