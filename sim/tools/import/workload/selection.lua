-- Decides which workloads form the cluster.
--
-- A workload is the set of pods of one controller. It has a printable `name` and `namespace`, and the `kind`
-- "StatefulSet", "Deployment" or "other". It `has_node_image` if its pods run Arc or replisim, and
-- `has_selected_label` if --select names one of its labels.
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local roles = require "sim.tools.import.workload.roles"
local value = require "sim.tools.import.value"

local selection = {}

local options = native.options

-- The kinds in order from the most to the least likely to store files.
local RANKS = { StatefulSet = 1, Deployment = 2, other = 3 }

--- Returns true if the object has a label that --select LABEL=VALUE asks for.
---@param object any
---@return boolean
function selection.has_label(object)
  for _, text in ipairs(options.selections) do
    local label, wanted = text:match("^([^=]*)=(.*)")
    if label and value.map(object, "metadata.labels")[label] == wanted then return true end
  end
  return false
end

--- Returns true if the namespaces of two objects may be the same one.
---@param left table
---@param right table
---@return boolean
function selection.may_share_namespace(left, right)
  return left.namespace == right.namespace or left.namespace == "" or right.namespace == ""
end

local function matches_options(workload)
  local is_asked = #options.selections == 0 or workload.has_selected_label
  for _, pattern in ipairs(options.selections) do
    is_asked = is_asked or native.matches(pattern, workload.name)
  end
  return is_asked and (not options.namespace or workload.namespace == ""
    or workload.namespace == options.namespace)
end

--- Lists either the selected workloads or the others.
local function join_names(workloads, is_selected)
  return job.join(list.map(workloads, function(workload)
    local suffix = workload.namespace == "" and "" or " (" .. workload.namespace .. ")"
    return workload.is_selected == is_selected and workload.name .. suffix
  end))
end

--- Selects the workloads that match the options and may run database nodes. Returns the first one of the best rank.
local function select_candidates(workloads)
  local leading, needs_image
  for _, workload in ipairs(#options.selections == 0 and workloads or {}) do
    needs_image = needs_image or workload.has_node_image and matches_options(workload)
  end
  for _, workload in ipairs(workloads) do
    -- A workload with another image may still be a node, such as a custom build of Arc for one role.
    workload.is_selected = matches_options(workload)
      and (not needs_image or workload.has_node_image or roles.in_name(workload.name) ~= nil)
    if workload.is_selected and (not leading or RANKS[workload.kind] < RANKS[leading.kind]) then
      leading = workload
    end
  end
  return leading
end

local function is_same_cluster(left, right)
  return selection.may_share_namespace(left, right)
    and (#options.selections > 0 or left.has_node_image and right.has_node_image
      or roles.application_name(left.name) == roles.application_name(right.name))
end

--- Sets `is_selected`, and notes the other workloads as ignored. Refuses a choice that is empty or ambiguous.
---@param workloads table[]
---@return table[] selected
function selection.choose(workloads)
  local leading = select_candidates(workloads)
  if not leading then
    job.refuse("--select and --namespace match none of %s", join_names(workloads, false))
  end
  for _, pattern in ipairs(options.selections) do
    local found = list.filter(workloads, function(it) return native.matches(pattern, it.name) end)
    if not (found[1] or pattern:find("=")) then
      job.note("warning", "--select %s matches no workload.", native.printable(pattern))
    end
  end
  local candidates = join_names(workloads, true)
  for _, workload in ipairs(workloads) do
    if workload.is_selected and not is_same_cluster(workload, leading) then
      if workload.kind == leading.kind then
        job.refuse("choose which of these form the cluster, with --select NAME and "
          .. "--namespace NAME: %s", candidates)
      end
      workload.is_selected = false
    end
  end
  local others = join_names(workloads, false)
  if others ~= "" then job.note("ignored", "other applications (--select): %s", others) end
  return list.map(workloads, function(workload) return workload.is_selected and workload end)
end

return selection
