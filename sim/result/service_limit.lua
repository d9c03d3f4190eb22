-- Describes a measure of the result's `service` that exceeded its limit, in the words of `replisim check`.
local format = require "sim.base.lua.format"

local service_limit = {}

local function files(count) return ("%.0f file%s"):format(count, count == 1 and "" or "s") end

local function describe_incomplete(pod, seconds)
  local kind = pod.doubled.seconds > pod.missing.seconds and "doubled" or "missing"
  local own, total = format.rough_seconds(pod.incomplete_s), format.rough_seconds(seconds)
  return ("queries on %s %s %s%s for %s%s"):format(pod.name,
    kind == "doubled" and "return duplicate rows from" or "miss",
    pod[kind].files_max > 1 and "up to " or "", files(pod[kind].files_max), own,
    own == total and "" or "; the total for all pods is " .. total)
end

---@param excess { measure: string, value: number, pod: table? } `pod` is an entry of `service.pods`
---@return string
function service_limit.text(excess)
  local measure, value = excess.measure, excess.value
  local name = excess.pod and excess.pod.name or "a node"
  if measure == "incomplete" then return describe_incomplete(excess.pod, value) end
  if measure == "no_reader" then
    return "no reader answers queries for " .. format.rough_seconds(value)
  end
  if measure == "no_leader" then
    return "the cluster has no leader to register new files for " .. format.rough_seconds(value)
  end
  if measure == "unregistered" then
    return ("%s acknowledges %s that the cluster never registers"):format(name, files(value))
  end
  return ("%s %s lost with %s, although there was time to make a copy"):format(files(value),
    value == 1 and "is" or "are", name)
end

return service_limit
