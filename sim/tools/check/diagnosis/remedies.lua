-- Finds the remedies that apply to the manifests, and builds the candidate for any set of them.
local candidate = require "sim.tools.check.remedies.candidate"
local changes = require "sim.tools.check.remedies.changes"
local list = require "sim.base.lua.list"

---@class preflight.Remedy a change for some workloads
---@field key string
---@field rank integer sets of remedies are applied in this order
---@field change preflight.Change
---@field only? table<string, true> the names of the workloads; by default all
---@field steps preflight.Step[] what it did when it was found
---@field affects table<string, true> the names of the operations whose scenario it changes
---@field uncovered preflight.Symptom[] the mistakes that only show with it
---@field joins? preflight.Remedy the one that uncovered its mistakes, if the user's manifests show none of them
---@field mistakes? preflight.Symptom[] those that it removes without any run

---@class preflight.Remedies
---@field base preflight.Candidate the user's manifests
---@field required preflight.Remedy[] those with `mistakes`
---@field known preflight.Remedy[] each corrects a weakness that the manifests show
---@field omitted preflight.Remedy[] those that apply, but that --without-fix names
---@field built table<string, preflight.Candidate> by the keys of the remedies
---@field count integer
local Remedies = {}
Remedies.__index = Remedies

local COSTLY_SIZE = 4 -- A change of this size is tested for each workload separately.

--- Returns the remedies of the lists, in the order in which they are applied.
---@param ... preflight.Remedy[]
---@return preflight.Remedy[]
function Remedies.union(...)
  local all, is_listed = {}, {}
  for _, remedies in ipairs { ... } do
    for _, remedy in ipairs(remedies) do
      all[#all + 1], is_listed[remedy] = not is_listed[remedy] and remedy or nil, true
    end
  end
  return list.sort_by(all, function(remedy) return remedy.rank end)
end

--- Returns true if the remedy can change what happens in an operation.
---@param remedy preflight.Remedy
---@param operation string
---@return boolean
function Remedies.can_affect(remedy, operation)
  return (remedy.change.operations or operation):find(operation, 1, true) ~= nil
end

--- Returns true if the remedy can remove this kind of symptom from the operation.
---@param remedy preflight.Remedy
---@param symptom {operation: string, kind: string}
---@return boolean
function Remedies.can_help(remedy, symptom)
  return remedy.affects[symptom.operation] ~= nil and Remedies.can_affect(remedy, symptom.operation)
    and (remedy.mistakes or remedy.change.helps:find(symptom.kind, 1, true)) ~= nil
end

--- Returns the user's manifests with these remedies, applied in the given order.
---@param remedies preflight.Remedy[]
---@param operation? string if none of them can affect this operation, none is applied, which saves runs
---@return preflight.Candidate
function Remedies:build(remedies, operation)
  local built, key = self.base, ""
  local function matters(remedy) return not operation or Remedies.can_affect(remedy, operation) end
  for _, remedy in ipairs(list.filter(remedies, matters)[1] and remedies or {}) do
    key = key .. remedy.key .. "\n"
    built = self.built[key] or candidate.with(built, remedy.change, remedy.only) or built
    self.built[key] = built
  end
  return built
end

--- Returns the symptoms that the manifests alone show, by their full ids.
local function list_mistakes(tried)
  local mistakes = {}
  for _, operation in pairs(tried.operations) do
    for _, symptom in ipairs(operation.symptoms) do
      mistakes[("%s %s"):format(symptom.id, symptom.full_id)] = symptom
    end
  end
  return mistakes
end

--- Returns the remedy that the change adds to `applied`, and the mistakes that are left. Returns nil if the change does
--- not apply, or makes a mistake itself. Putting the files on a claim that is too small only uncovers a mistake.
local function try(self, applied, change, only)
  local names = {}
  for name in pairs(only or {}) do names[#names + 1] = name end
  self.count = self.count + 1
  local remedy = { key = change.name .. " " .. table.concat(names, " "), rank = self.count,
    change = change, only = only, affects = {}, uncovered = {} }
  local old, new = self:build(applied), self:build(Remedies.union(applied, { remedy }))
  if new == old then return nil end
  local known, left = list_mistakes(old), list_mistakes(new)
  for id, symptom in pairs(left) do
    if not known[id] and symptom.kind ~= "no_room" then return nil end
    if not known[id] then remedy.uncovered[#remedy.uncovered + 1] = symptom end
  end
  for name, operation in pairs(new.operations) do
    remedy.affects[name] = operation.text ~= (old.operations[name] or {}).text or nil
  end
  remedy.steps = { new.steps[#new.steps] }
  if not self.base.context.omitted_fixes[change.name] then return remedy, left end
  table.insert(self.omitted, remedy)
end

local function find_required(self, mistakes)
  local uncovered_by = {}
  for _, change in ipairs(changes) do
    local only = {}
    local function is_gone(left, symptom)
      return not left[("%s %s"):format(symptom.id, symptom.full_id)]
    end
    for _, symptom in ipairs(mistakes) do
      local can_help = symptom.change == change
        or not symptom.change and change.helps:find(symptom.kind, 1, true)
      if can_help and not only[symptom.workload] then
        local remedy, left = try(self, self.required, change,
          not change.is_for_all and { [symptom.workload] = true } or nil)
        only[symptom.workload] = remedy and is_gone(left, symptom) or nil
      end
    end
    local remedy, left
    if next(only) then
      remedy, left = try(self, self.required, change, not change.is_for_all and only or nil)
    end
    if remedy then
      local gone = list.filter(mistakes, function(each) return is_gone(left, each) end)
      remedy.mistakes = list.filter(gone, function(each) return not uncovered_by[each] end)
      remedy.joins = not remedy.mistakes[1] and uncovered_by[gone[1]] or nil
      mistakes = list.filter(mistakes, function(each) return not is_gone(left, each) end)
      for _, each in ipairs(remedy.uncovered) do
        mistakes[#mistakes + 1], uncovered_by[each] = each, remedy
      end
      table.insert(self.required, remedy)
    end
  end
end

--- Returns the further remedies that change some scenario, each applied on top of those before it.
---@param applied preflight.Remedy[]
---@param is_tuning boolean
---@return preflight.Remedy[]
function Remedies:find(applied, is_tuning)
  local found, context = {}, self.base.context
  for _, change in ipairs(changes) do
    local scopes = (change.size < COSTLY_SIZE or change.is_for_all) and { false }
      or list.map((context.target or context.model).workloads,
        function(workload) return { [workload.name] = true } end)
    for _, only in ipairs((change.is_tuning or false) == is_tuning and scopes or {}) do
      local remedy = try(self, Remedies.union(applied, found), change, only or nil)
      found[#found + 1] = remedy and next(remedy.affects) and not remedy.uncovered[1] and remedy
        or nil
    end
  end
  return found
end

---@param base preflight.Candidate
---@param mistakes preflight.Symptom[] the failures that the manifests alone show
---@param has_runs boolean some failure comes from a run
---@return preflight.Remedies
function Remedies.new(base, mistakes, has_runs)
  local self = setmetatable({ base = base, required = {}, known = {}, omitted = {}, built = {},
    count = 0 }, Remedies)
  find_required(self, mistakes)
  if has_runs then self.known = self:find(self.required, false) end
  return self
end

return Remedies
