-- Builds candidates, which are the user's objects with some changes applied, and describes them as fixes.
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local operations = require "sim.tools.check.runs.operations"
local patch = require "sim.tools.check.model.patch"
local steps = require "sim.tools.import.manifest.steps"

local candidate = {}

---@class preflight.Step one change, applied to some workloads
---@field change preflight.Change
---@field proposals preflight.Proposal[]

---@class preflight.Proposal
---@field replacement? table the whole new object, for a change that no patch can make
---@field companion? preflight.Proposal a second change that `spec` includes, for its texts
---@field trade_off? "flush-interval"|"query-gate" names the remedy if it can destroy rows or leave a cluster stuck
---@field price? string says how
---@field short_text? string replaces a long `text` in the summary

---@class preflight.Candidate
---@field context preflight.Context with the patched model, or with --to the patched target
---@field operations table<string, preflight.Operation> by name
---@field steps preflight.Step[]
---@field texts table<string, string> the scenarios that trial.lua has written for it
---@field without? string the key of a scenario's `cluster` that removes defects from the model

---@class preflight.Site
---@field omitted_fixes table<string, true>

local NAME_BYTES_MAX = 16

--- Returns the candidate without any change. It has the operations that a change can affect, whatever --only says.
---@param context preflight.Context
---@return preflight.Candidate
function candidate.new(context)
  local by_name, whole = {}, list.copy(context)
  whole.only = context.target and operations.UPGRADES
  for _, planned in ipairs(operations.plan(whole) or {}) do
    by_name[planned.name] = not planned.is_trial and planned or nil
  end
  return { context = context, operations = by_name, steps = {}, texts = {} }
end

--- Returns the context of a check of the old manifests alone.
---@param context preflight.Context
---@return preflight.Context
function candidate.before_upgrade(context)
  local old = list.copy(context)
  old.target = nil
  return old
end

--- Returns the same manifests with a release that lacks these defects.
---@param base preflight.Candidate
---@param defects {name: string}[]
---@return preflight.Candidate
function candidate.without(base, defects)
  local repaired = list.copy(base)
  local names = list.map(defects, function(defect) return defect.name end)
  table.sort(names)
  repaired.texts, repaired.without = {}, "without = " .. steps.list(names)
  return repaired
end

--- Returns what a change would do to a workload, with the place of its cause, or nil if it does not apply.
---@param context preflight.Context
---@param change preflight.Change
---@param workload preflight.Workload
---@return preflight.Proposal?
function candidate.propose(context, change, workload)
  local model = context.target or context.model
  -- Remedies read fields without checking their types.
  if patch.find(model.problems, "code", "wrong_type") then return nil end
  local spec = model.objects[workload.object].value.spec
  local proposal = change.propose { model = model, load = context.load, workload = workload,
    omitted_fixes = context.omitted_fixes,
    old_model = context.target and context.model, spec = spec, pod = spec.template.spec,
    container = spec.template.spec.containers[workload.container_index],
    at = "spec.template.spec.containers." .. workload.container_index }
  if not proposal then return nil end
  proposal.workload, proposal.object = workload.name, proposal.object or workload.object
  local source = model.objects[proposal.cause_object or proposal.object]
  proposal.value = model.objects[proposal.object].value
  proposal.file, proposal.line = source.file, native.line_of(source, proposal.at)
  return proposal
end

--- Applies one more change, and imports the result. Returns nil if it applies to no workload or the import fails.
---@param base preflight.Candidate
---@param change preflight.Change
---@param only? table<string, true> the names of the workloads to change; by default all
---@return preflight.Candidate?
function candidate.with(base, change, only)
  local key = base.context.target and "target" or "model"
  local model, context, proposals = base.context[key], list.copy(base.context), {}
  local objects = table.move(model.objects, 1, #model.objects, 1, {})
  for _, workload in ipairs(model.workloads) do
    local proposal = (not only or only[workload.name])
      and candidate.propose(base.context, change, workload)
    if proposal then
      local old = objects[proposal.object]
      proposals[#proposals + 1] = proposal
      objects[proposal.resource and #objects + 1 or proposal.object] = {
        value = proposal.resource or proposal.replacement
          or patch.merge(old.value, { spec = proposal.spec }),
        file = old.file, line = old.line, lines = old.lines }
    end
  end
  context[key] = #proposals > 0 and native.import(objects, key == "target") or nil
  if not context[key] then return nil end
  local changed = candidate.new(context)
  changed.steps = list.extend(list.copy(base.steps), { { change = change, proposals = proposals } })
  return next(changed.operations) and changed
end

local function join(words)
  local head = table.concat(words, ", ", 1, #words - 1)
  return (head == "" and "" or head .. " and ") .. words[#words]
end

--- Returns a phrase such as "the writers" for each workload with a long name that alone has its role.
---@param model preflight.Model
---@return table<string, string>
function candidate.short_names(model)
  local names = {}
  for _, workload in ipairs(model.workloads) do
    local count = model.counts[workload.role .. "s"]
    names[workload.name] = #workload.name > NAME_BYTES_MAX and workload.replicas == count
      and "the " .. workload.role .. (count == 1 and "" or "s") or nil
  end
  return names
end

--- Returns the distinct texts that the proposals have in `field`, with the names of their workloads.
---@param self {steps: preflight.Step[]}
---@param field "cause"|"text"|"caution"|"price"|"trade_off"|"command"
---@param short_names? table<string, string> for the summary: what to call some of the workloads
---@return string[]
function candidate.sentences(self, field, short_names)
  local texts, names = {}, {}
  for _, step in ipairs(self.steps) do
    for _, proposal in ipairs(step.proposals) do
      for _, part in ipairs { proposal, proposal.companion } do
        local text = short_names and part["short_" .. field] or part[field]
        local name = short_names and short_names[proposal.workload] or proposal.workload
        if text and not names[text] then texts[#texts + 1] = text end
        if text then names[text] = list.extend(names[text] or {}, { name }) end
      end
    end
  end
  for index, text in ipairs(texts) do
    texts[index] = text:gsub("@", { ["@"] = join(names[text]) })
  end
  return texts
end

--- Returns the names of the trade-offs among the steps, as a set.
---@param self {steps: preflight.Step[]}
---@return table<string, true>
function candidate.trade_offs(self)
  return list.set_of(table.concat(candidate.sentences(self, "trade_off"), " "))
end

--- Returns the cause that the steps remove.
---@param self {steps: preflight.Step[]}
---@param workload? string the workload whose line is preferred
---@return preflight.Cause
function candidate.cause(self, workload)
  local proposals = self.steps[1].proposals
  local source = proposals[patch.find(proposals, "workload", workload) or 1]
  local text = table.concat(candidate.sentences(self, "cause"), " ")
  return { text = text, file = source.file, line = source.line }
end

return candidate
