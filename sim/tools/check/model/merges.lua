-- Decides which pods merge files, and for how long a new file stays unmerged.
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"
local setting = require "sim.tools.import.manifest.setting"

local merges = {}

local HOUR_S, DAY_S = 3600, 86400
local DAILY_WAIT_S = 51 * HOUR_S -- The daily tier takes days that ended 24 h ago, at 03:00.

---@class preflight.Merges
---@field role? "compactor"|"writer" that of the pods that merge; absent if none does
---@field is_simulated boolean their merges reach other pods
---@field wait_s number the age of the oldest unmerged files; a day if nobody merges
---@field obstacle? string why nobody merges in a cluster of Arc

local function is_off(workload, variable) return setting.of(workload, variable).flag == false end

local function role_of(workload)
  return patch.find(workload.pods, "role", "compactor") and "compactor"
    or patch.find(workload.pods, "role", "writer") and "writer" or "reader"
end

--- Returns the workloads that Arc's compactionClusterGate lets merge, the compactors first. With failover, a lease goes
--- to a compactor or else to a writer, which needs replication to act on it. Without, the role standalone merges too.
local function list_allowed(model)
  local has_compactor = model.counts.compactors > 0
  return list.sort_by(list.filter(model.workloads, function(workload)
    if role_of(workload) ~= "writer" then return role_of(workload) == "compactor" end
    local has_lease = setting.of(workload, "ARC_CLUSTER_FAILOVER_ENABLED").flag
    local is_standalone = not workload.settings.ARC_CLUSTER_ROLE
      or setting.of(workload, "ARC_CLUSTER_ROLE").text == "standalone"
    return is_off(workload, "ARC_CLUSTER_ENABLED") or not (has_lease and has_compactor)
      and (is_standalone or has_lease and workload.is_replicating)
  end), role_of)
end

--- Returns the longest time until the workload merges a new file, or nil if it never does. A partition must have its
--- minimum age, and then waits for the next cycle.
local function longest_wait_s(workload)
  if is_off(workload, "ARC_COMPACTION_ENABLED") then return nil end
  local daily_s = not is_off(workload, "ARC_COMPACTION_DAILY_ENABLED") and DAILY_WAIT_S or nil
  if is_off(workload, "ARC_COMPACTION_HOURLY_ENABLED") then return daily_s end
  local hours = setting.of(workload, "ARC_COMPACTION_HOURLY_MIN_AGE_HOURS").number or 1
  return math.min((math.max(hours, 1) + 1.0) * HOUR_S, daily_s or math.huge)
end

---@param model preflight.Model
---@return preflight.Merges
function merges.of(model)
  local has_compactor = model.counts.compactors > 0
  if not model.is_arc then
    return { role = has_compactor and "compactor" or nil, is_simulated = has_compactor, wait_s = 0 }
  end
  local allowed = list_allowed(model)
  local merger = list.filter(allowed, longest_wait_s)[1]
  if not merger then
    return { is_simulated = false, wait_s = DAY_S, obstacle = allowed[1]
      and "compaction is switched off in " .. allowed[1].name
      or ("there is no compactor, and %s is off")
        :format(model.workloads[1].is_replicating and "cluster.failover_enabled" or "replication") }
  end
  return { role = role_of(merger), wait_s = longest_wait_s(merger),
    is_simulated = has_compactor or merger.is_replicating and model.pod_count > 1 }
end

--- Returns an item that is not judged if several compactors merge without a lease. The simulation lets only one merge.
---@param model preflight.Model
---@return import.Unjudged?
function merges.describe_rivals(model)
  local rival = list.filter(model.is_arc and model.workloads or {}, function(workload)
    return role_of(workload) == "compactor" and longest_wait_s(workload)
      and not setting.of(workload, "ARC_CLUSTER_FAILOVER_ENABLED").flag
  end)[1]
  local object = model.counts.compactors > 1 and rival and model.objects[rival.object]
  return object and { name = "several-compactors", file = object.file, line = object.line,
    text = "Without cluster.failover_enabled there is no lease, so several compactors can merge \z
      the same files, whose rows queries then return twice. Only one merges in the simulation.",
    advice = "Run one compactor." } or nil
end

return merges
