-- Describes a measure of the result's `service` that exceeded its limit, in the words of `replisim check`.
local clients = require "reports.run.clients"
local format = require "sim.base.lua.format"

local service_limit = {}

local function files(count) return ("%.0f file%s"):format(count, count == 1 and "" or "s") end

--- Returns the pod of each workload that gave clients wrong answers for the longest time.
---@param pods table[] `service.pods`
---@return table[]
function service_limit.worst_pods(pods)
  local worst, index_of = {}, {}
  for _, pod in ipairs(pods) do
    local index = index_of[pod.controller] or #worst + 1
    local longest_s = worst[index] and worst[index].incomplete_s or 0
    if pod.queried ~= false and pod.incomplete_s > longest_s then
      worst[index], index_of[pod.controller] = pod, index
    end
  end
  return worst
end

--- Returns "queries on NAME miss up to 3 files", that number, and whether the rows are doubled instead of missing.
---@param pod table an entry of `service.pods`
---@param name string
---@return string, integer, boolean
function service_limit.wrong_answers(pod, name)
  local is_doubled = pod.doubled.seconds > pod.missing.seconds
  local count = (is_doubled and pod.doubled or pod.missing).files_max
  return ("queries on %s %s %s%s"):format(name,
    is_doubled and "return duplicate rows from" or "miss", count > 1 and "up to " or "",
    files(count)), count, is_doubled
end

--- Names a pod of every affected workload, because `replisim check` has a symptom for each.
local function describe_incomplete(excess)
  local parts, total = {}, format.rough_seconds(excess.value)
  if not excess.pod then return "results are incomplete for " .. total end
  for _, pod in ipairs(service_limit.worst_pods(excess.pods)) do
    table.insert(parts, pod.name == excess.pod.name and 1 or #parts + 1, ("%s for %s"):format(
      service_limit.wrong_answers(pod, pod.name), format.rough_seconds(pod.incomplete_s)))
  end
  if #parts > 1 or format.rough_seconds(excess.pod.incomplete_s) ~= total then
    parts[#parts + 1] = "across all pods, results are incomplete for " .. total
  end
  return table.concat(parts, "; ")
end

local function describe(excess)
  local measure, value = excess.measure, excess.value
  local name = excess.pod and excess.pod.name or "a node"
  if measure == "incomplete" then return describe_incomplete(excess) end
  if measure == "no_reader" then
    return "no reader answers queries for " .. format.rough_seconds(value)
  end
  if measure == "no_writer" then
    return "writes are refused or unanswered for " .. format.rough_seconds(value)
  end
  if measure == "dead_endpoint" then
    return "a Service lists a pod that cannot answer for " .. format.rough_seconds(value)
  end
  if measure == "no_leader" then
    return "the cluster has no leader to register new files for " .. format.rough_seconds(value)
  end
  if measure == "unregistered" then
    return ("%s acknowledges %s that the cluster never registers"):format(name, files(value))
  end
  local totals = excess.totals or {}
  local subject, is_singular =
    clients.lost_subject(value - (totals.buffers or 0), totals.writes or 0)
  return ("%s %s lost with %s, although there was time to make a copy"):format(subject,
    is_singular and "is" or "are", name)
end

--- `totals` is the measure's member of `service`; `pod` and `pods` are from `service.pods`.
---@param excess { measure: string, value: number, totals: table?, pod: table?, pods: table[]? }
---@return string
function service_limit.text(excess)
  local totals = excess.totals or {}
  if (totals.after_s or 0) == 0 then return describe(excess) end
  excess.value = math.max(excess.value - totals.after_s, 0)
  return ("%s, and for %s%s more after the scenario"):format(describe(excess),
    totals.lower_bound and "at least " or "", format.rough_seconds(totals.after_s))
end

return service_limit
