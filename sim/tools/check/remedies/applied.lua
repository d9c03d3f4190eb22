-- Finds the edits of a change that `check` itself would recommend for the old manifests.
local candidate = require "sim.tools.check.remedies.candidate"
local changes = require "sim.tools.check.remedies.changes"
local edits = require "sim.tools.check.model.edits"
local patch = require "sim.tools.check.model.patch"

local applied = {}

local function key_of(edit) return ("%s %s %s"):format(edit.kind, edit.name, edit.path) end

--- Returns the set of the workloads to which a remedy applies in `old`, but not in `new`.
local function find_remedied(old, new, change)
  local names = {}
  for _, workload in ipairs(old.model.workloads) do
    local _, later = patch.find(new.model.workloads, "name", workload.name)
    names[workload.name] = later and candidate.propose(old, change, workload)
      and not candidate.propose(new, change, later) or nil
  end
  return names
end

--- Sets `remedy` in each of the edits that is a part of one. A remedy may apply only after the earlier ones.
---@param old preflight.Context
---@param new preflight.Context
---@param all preflight.Edit[]
function applied.mark(old, new, all)
  local base, remedy_of = candidate.new(old), {}
  for _, change in ipairs(changes) do
    local only = find_remedied(base.context, new, change)
    local fixed = next(only) and candidate.with(base, change, only)
    for _, edit in ipairs(fixed and edits.between(base.context.model, fixed.context.model) or {}) do
      remedy_of[key_of(edit)] = remedy_of[key_of(edit)] or change.name
    end
    base = fixed or base
  end
  for _, edit in ipairs(all) do edit.remedy = remedy_of[key_of(edit)] end
end

return applied
