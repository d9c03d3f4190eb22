-- Routine operations on an unreliable network. A StatefulSet on volume claims and a Deployment on emptyDir are rolled
-- out and drained, concurrently and repeatedly, while files are flushed, merged and deleted. Meanwhile
-- partitions last up to 80 s, and disks become slow. The seed chooses the roles and numbers of the pods.
--
-- Nothing is killed, and the grace period is longer than any partition. So no file may be lost, and the cluster must
-- end with a leader. There are no rewrites, because a merge can overtake that of an isolated writer (limits.md).
local load = require "_load"

local function running(c)
  return c:nodes{ up = true }
end

-- Isolates one pod, or splits the pods into two sides, for up to 80 s.
local function partition(c)
  local pods, seconds = running(c), c.rng:int(2, 80)
  local near, far = {}, {}
  for _, pod in ipairs(pods) do
    table.insert(c.rng:chance(0.5) and near or far, pod)
  end
  if #near > 0 and #far > 0 and c.rng:chance(0.5) then
    c.net:partition(near, far, { for_ = seconds })
  elseif #pods > 0 then
    c.net:isolate(c.rng:pick(pods), { for_ = seconds })
  end
  c:sleep(seconds)
  c:sleep("20s..60s")
end

local function slow_disk(c)
  local pods = running(c)
  local pod = #pods > 0 and c.rng:pick(pods)
  if pod then
    pod:disk{ slow = c.rng:int(10, 300) .. "ms" }
  end
  c:sleep("10s..40s")
  if pod and pod:up() then
    pod:disk{ slow = false }
  end
end

-- Rolls the controller out, or drains the Node of one of its pods, and waits until all of its pods are available.
local function operate(c, controller)
  c:sleep("1s..30s")
  if c.rng:chance(0.5) then
    controller:rollout{ wait = false }
  else
    local host = c:machine(c.rng:pick(controller:pods()))
    host:drain{ timeout = "30m" }
    host:uncordon()
  end
  controller:wait("30m")
end

return {
  name = "nemesis-operations",
  about = "A StatefulSet and a Deployment are rolled out and drained during merges, deletions, "
    .. "partitions and slow disks. No file is lost, and the cluster ends with a leader.",
  params = { bytes = "1KiB..20KiB", flush_every = "6s", seconds = 240 },
  limit = "3h",
  cluster = { writers = 2, compactors = 1, readers = 0, config = { shutdown_timeout = "280s" } },
  network = { bandwidth = "3Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local set = c:statefulset{
      name = "stateful", nodes = c:nodes(), podManagementPolicy = "Parallel", publishNotReadyAddresses = true,
      volumeClaimTemplates = { storage = "1Gi" }, podDisruptionBudget = { maxUnavailable = 1 },
      readinessProbe = { periodSeconds = 5 }, terminationGracePeriodSeconds = 300,
    }
    local deployment = c:deployment{
      name = "scratch", role = c.rng:pick{ "writer", "reader" }, nodes = {}, replicas = c.rng:int(1, 3),
      publishNotReadyAddresses = true, podDisruptionBudget = { maxUnavailable = 1 },
      readinessProbe = { periodSeconds = 5 }, terminationGracePeriodSeconds = 300, progressDeadlineSeconds = 1800,
    }
    deployment:wait()

    local end_s, busy = c:now() + c.params.seconds, 0
    local function keep_doing(step, ...)
      local argument = ...
      busy = busy + 1
      c:go(function()
        while c:now() < end_s do
          step(c, argument)
        end
        busy = busy - 1
      end)
    end
    load.begin(c, end_s, { rewrite = false, delete = "13s", compact = "17s" })
    keep_doing(operate, set)
    keep_doing(operate, deployment)
    keep_doing(partition)
    keep_doing(slow_disk)
    c:wait(function() return busy == 0 end, "2h", "all operations have ended")
    c:wait(function() return c:leader() ~= nil end, "5m", "the cluster has a leader")
  end,
}
