-- Finds the fields and objects that the simulation does not cover. It lists each by key and name but without values,
-- as not judged or, with --verbose, as harmless.
local classes = require "sim.tools.import.fields.classes"
local container = require "sim.tools.import.workload.container"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local objects = require "sim.tools.import.fields.objects"
local rules = require "sim.tools.import.fields.rules"
local types = require "sim.tools.import.fields.types"
local value = require "sim.tools.import.value"

local coverage = {}

local OBJECTS_SHOWN_MAX = 200
local UNKNOWN_EFFECT = "The simulation does not use it."
local UNLISTED = value.set_of "apiVersion kind name namespace"

--- The state of the walk through one object.
---@class import.Walk
---@field controller? table
---@field detail table[] the harmless fields, each with its `field` and `reason`

local function leave_unjudged(walk, field, effect, words, failure)
  local document = field.document
  local path = field.path:gsub("^spec%.template%.spec%.", ""):gsub("^spec%.", "")
  local name = path:gsub("%[", "."):gsub("%]", "")
  local owner = walk.controller and document.name or document.kind .. "/" .. document.name
  local text =
    ("%s %s has %s. %s"):format(document.kind, document.name, path, effect or UNKNOWN_EFFECT)
  job.note("ignored", "%s", text)
  local item = job.leave_unjudged(words or { "field", owner, name }, field:place(), "%s", text)
  job.tie(item, field.value).failure = failure
end

local function has_type(field, class)
  return class.type == "any" or json.is_object(field.value) == (classes[class.type] ~= nil)
    and not json.is_array(field.value)
end

local function is_empty(member)
  return member == nil or member == "" or type(member) == "table" and #json.keys(member) == 0
end

local visit

--- Visits the members of a list, or the fields of a mapping. Returns true if the caller must report the whole field,
--- because the importer has used no part of it.
local function descend(walk, field, class, is_collection, is_used)
  local is_whole = class.class == "simulated" and not is_used and not field:usage()
  local is_missed = false
  for _, member in ipairs(field:members()) do
    local own = is_collection and class or classes[class.type][member.key]
    if own and visit(walk, member, own, not is_collection and own.shape, is_used) then
      is_missed = true
      if not is_whole then leave_unjudged(walk, member, own.text) end
    end
  end
  return is_whole and is_missed
end

--- Returns true if the field is classed as simulated, but unused. Skips what types.lua reports.
function visit(walk, field, class, shape, is_used)
  local is_marked = field:usage() == "used"
  is_used = is_used or is_marked
  if field.value == nil or class.class ~= "conditional" and is_empty(field.value) then
    return false
  elseif class.class == "harmless" then
    if not is_used and not UNLISTED[field.key] then
      table.insert(walk.detail, { field = field, reason = class.text })
    end
  elseif shape then
    return (shape == "[" and json.is_array or json.is_object)(field.value)
      and descend(walk, field, class, true, is_used)
  elseif not has_type(field, class) or class.harmless_values[value.scalar(field.value)] then
    return false
  elseif class.class == "conditional" then
    local outcome, text, words, failure = class.rule(field, walk.controller)
    if outcome == rules.PARTS then descend(walk, field, class, false, is_used) end
    if outcome == rules.UNJUDGED then leave_unjudged(walk, field, text, words, failure) end
    if outcome == rules.HARMLESS then
      table.insert(walk.detail, { field = field, reason = text })
    end
  elseif class.class == "unjudged" then
    if not is_marked then leave_unjudged(walk, field, class.text) end
  elseif classes[class.type] then
    return descend(walk, field, class, false, is_used)
  else
    return not is_used
  end
  return false
end

--- Adds a note with one line for the fields that have the same parent and reason.
local function note_harmless(document, entries)
  local groups = list.group(entries,
    function(entry) return entry.field.parent.path .. "\n" .. entry.reason end)
  if #groups == 0 then return end
  job.note("detail", "of %s %s", document.kind, document.name).items =
    list.map(groups, function(group)
    local parent, reason = group[1].field.parent, group[1].reason
    local keys = list.map(group,
      function(entry) return entry.field.key or entry.field.path:sub(#parent.path + 1) end)
    return (parent.parent and parent.path .. ": " or "") .. table.concat(keys, ", ")
      .. ". " .. reason
  end)
end

local function report_fields(root, controller)
  local document, walk = root.document, { controller = controller, detail = {} }
  descend(walk, root, { class = "parts", type = document.kind }, false, false)
  note_harmless(document, walk.detail)
end

--- Call this after everything else has read and marked its fields.
---@param controllers table[]
---@param documents table[]
---@param root_of fun(document: table): import.Field
function coverage.report(controllers, documents, root_of)
  local controller_of, harmless = {}, {}
  for _, controller in ipairs(controllers) do controller_of[controller.document] = controller end
  local cluster = objects.describe_cluster(controllers)
  for _, document in ipairs(documents) do
    local kind, controller = document.kind, controller_of[document]
    local is_source = container.is_source_used(kind, document.name)
    local is_used = is_source or document.marks and next(document.marks)
    local is_read = document.value and not document.is_replaced and objects.is_built_in(document)
    if is_read and (is_used or objects.may_belong(document, cluster)) then
      types.check(root_of(document), controller)
    end
    if is_read and is_used then
      report_fields(root_of(document), controller)
    elseif document.is_replaced then
      job.note("ignored", "%s/%s (a later one replaces it)", kind, document.name)
    elseif not is_source then
      local effect = objects.find_effect(document, cluster)
      if effect then
        local text = ("%s %s is not simulated. %s"):format(kind, document.name, effect)
        job.note("ignored", "%s", text)
        job.tie(job.leave_unjudged({ "object", kind, document.name }, document, "%s", text),
          objects.content(document))
      else
        table.insert(harmless, kind .. "/" .. document.name)
      end
    end
  end
  if harmless[1] then
    job.note("detail", "whole objects: %s", job.join(harmless, OBJECTS_SHOWN_MAX))
  end
end

return coverage
