-- Derives a pod's controller from its name, since the events of a deleted pod do not name its owner.
local list = require "sim.import.list"
local native = require "sim.import.native"
local value = require "sim.import.value"

local ORDINAL_DIGITS_MAX = 4
local SUFFIX_LENGTH = 5
local STEM_LENGTH_MAX = 58 -- Kubernetes cuts "DEPLOYMENT-HASH-" to this length before it appends the random suffix.

-- The hash of a ReplicaSet has no vowels, and usually has a digit.
local function is_hash(word)
  return #word >= 4 and #word <= 10 and (word:find("%d") or word:find("^[bcdf]+$"))
end

-- Returns what is left of the Deployment's name, or nil if the pod's name was not cut.
local function cut_deployment(name)
  local stem, suffix = name:sub(1, STEM_LENGTH_MAX), name:sub(STEM_LENGTH_MAX + 1)
  if #suffix ~= SUFFIX_LENGTH or suffix:find("[^bcdfghjklmnpqrstvwxz2456789]") then return nil end
  return stem:match("^(.+)%-[4-9bcdf]*$") or stem
end

-- Only --select can supply the rest of a Deployment's name that was cut.
local function complete(job, prefix)
  return list.find(job.options.selections, function(selection)
    return #selection >= STEM_LENGTH_MAX and value.begins(selection, prefix)
      and not selection:find("[*?[=]")
  end) or prefix
end

local pod_name = {}

--- Returns "arc" for "arc-2" and for "arc-7d9f8c6b5-x2x4k".
---@param job import.Job
---@param name string
---@return string controller
---@return "StatefulSet"|"Deployment"|"other" kind
---@return integer ordinal -1 unless the kind is StatefulSet
function pod_name.parse(job, name)
  local prefix, suffix = name:match("^(.+)%-([%l%d]+)$")
  if suffix and #suffix <= ORDINAL_DIGITS_MAX and not suffix:find("%D") then
    return native.escape(prefix), "StatefulSet", tonumber(suffix, 10)
  end
  local has_suffix = suffix and #suffix == SUFFIX_LENGTH
  if has_suffix then
    local deployment, hash = prefix:match("^(.+)%-([%l%d]+)$")
    if hash and is_hash(hash) then return native.escape(deployment), "Deployment", -1 end
  end
  local cut = cut_deployment(name)
  if cut then return native.escape(complete(job, cut)), "Deployment", -1 end
  return native.escape(has_suffix and prefix or name), "other", -1
end

return pod_name
