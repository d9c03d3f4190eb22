-- What a check does with the items that the importer has not judged: which are findings, which operations they could
-- overturn, and which of them older manifests had too.
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"

local items = {}

--- An item of a baseline, or of the manifests of --from.
---@class preflight.KnownItem
---@field digest? string
---@field content? integer only --from has the whole hash
---@field losses? string[]
---@field is_failure? boolean the baseline lists it in place of the finding that it causes

--- The only operations that some kinds of item can overturn. Any other kind can overturn all.
local SCOPES = {
  ["shared-node"] = "node-drain node-loss", ["named-nodes"] = "node-drain node-loss",
  ["shared-zone"] = "zone-loss", ["parallel-drain"] = "node-drain",
  ["budget-selector"] = "node-drain", ["several-budgets"] = "node-drain",
  ["autoscaled-voters"] = "scale", ["autoscaled-from-one"] = "scale", autoscalers = "scale",
  ["held-rollout"] = "rolling-restart upgrade", ["on-delete"] = "rolling-restart upgrade",
  change = "upgrade", cause = "",
}

local ALL_WORKLOADS = "_all" -- Kubernetes allows no such name.

local function kind_of(item) return item.name:match("^[^/]*") end

---@param item import.Unjudged
---@param operation string
---@return boolean
function items.can_overturn(item, operation)
  local scope = " " .. (SCOPES[kind_of(item)] or operation) .. " "
  return scope:find(" " .. operation .. " ", 1, true) ~= nil
end

--- Returns true if the item stands for harm that is certain or was seen, and not for an open question.
---@param item import.Unjudged
---@return true?
function items.is_known_harm(item)
  return (item.failure or kind_of(item) == "cause") and true or nil
end

--- Returns a name with ALL_WORKLOADS in place of its first workload, and that workload.
local function generalize(context, name)
  for first, part, after in name:gmatch("/()([^/]+)()") do
    if patch.find(context.model.workloads, "name", part) then
      return name:sub(1, first - 1) .. ALL_WORKLOADS .. name:sub(after), part
    end
  end
  return name
end

--- Returns what an item or a symptom has in common with those that the same edit causes in other workloads: the `name`
--- that accepts them all, and a `key` by which they are grouped. Returns nil if it is not about one `workload`.
---@param context preflight.Context
---@param record import.Unjudged|preflight.Symptom|table
---@return { name: string, key: string, workload: string }?
function items.share(context, record)
  local name, workload = generalize(context, record.id or record.name)
  if workload and record.item then -- The id ends with the name of the item.
    name = name:gsub("[^/]*$", "") .. generalize(context, record.item.name):gsub("/", "-")
  end
  local edit = record.edits or (record.item or record).content
  return workload and { name = name, key = ("%s %s"):format(name, edit), workload = workload }
end

--- Returns a pattern that matches a name, with any workload in place of ALL_WORKLOADS.
---@param name string
---@return string
function items.pattern_of(name)
  local parts = {}
  for part in (name .. ALL_WORKLOADS):gmatch("(.-)" .. ALL_WORKLOADS) do
    parts[#parts + 1] = part:gsub("%p", "%%%0")
  end
  return "^" .. table.concat(parts, "[^/]+") .. "$"
end

--- Returns true if --accept names an item or a symptom.
---@param context preflight.Context
---@param record import.Unjudged|preflight.Symptom|table
---@return true?
function items.is_named(context, record)
  local shared = items.share(context, record)
  return context.accepted[record.id or record.name] or shared and context.accepted[shared.name]
end

--- Returns the symptoms of the items that are certain to fail an operation.
---@param model preflight.Model
---@param operation string
---@param name? string the operation that reports them, if it is another
---@return preflight.Symptom[]
function items.list_failures(model, operation, name)
  return list.map(model.unjudged, function(item)
    local failure = item.failure
    return failure and failure.operation == operation and {
      id = ("%s/%s/%s/%s"):format(name or operation, failure.kind, failure.workload,
        (item.name:gsub("/", "-"))),
      operation = name or operation, kind = failure.kind, workload = failure.workload, item = item,
      is_failure = true, failed_seeds = {}, file = item.file, line = item.line,
      cause = item.text:gsub("^%l+ ", function(word) return (word:gsub("^.", string.upper)) end),
      advice = failure.advice,
      sentence = failure.sentence or operation == "start"
        and ("The pods of %s would not work as configured."):format(failure.workload)
        or ("The manifests of %s make %s %s."):format(failure.workload, operation,
          failure.kind == "lost" and "lose data" or "get stuck"),
    }
  end)
end

--- Returns an item for each subdirectory with manifests that were not read. One that only the old manifests have gets
--- no content, so its removal counts as a change.
---@param new {name: string, content: integer}[]
---@param old {name: string, content: integer}[]
---@return import.Unjudged[]
function items.list_skipped(new, old)
  local contents = {}
  local function name_of(folder) return (folder.name:gsub("[^%w._-]", "_")) end
  for _, folder in ipairs(new) do
    contents[name_of(folder)] = (contents[name_of(folder)] or 0) + folder.content
  end
  return list.map(list.group(list.extend(list.copy(new), old), name_of), function(folders)
    local name = name_of(folders[1])
    return { name = "skipped/" .. name, content = contents[name],
      text = ("The manifests in the subdirectory %s were not read. Name it as an input too.")
        :format(name) }
  end)
end

--- Returns what check.json records of an item's content. That may include a password, such as one in a sidecar's
--- `env`, so the digest is too short to identify it.
---@param item import.Unjudged
---@return string?
function items.digest(item) return item.content and ("%04x"):format(item.content % 65521) end

--- Makes the old items that decide how a workload is replaced count again, if the change replaces it. A tool that an
--- annotation controls acts on any edit of the object.
---@param known preflight.Baseline
---@param change preflight.Gate
function items.forget_rollout_items(known, change)
  local is_restarted = list.set_of(table.concat(change.restarted, " "))
  for name in pairs(known.unjudged) do
    local kind, workload, field = name:match("^([^/]*)/?([^/]*)/?(.*)")
    local is_strategy = kind == "held-rollout" or kind == "on-delete"
    local is_tool = kind == "field" and field:find("^metadata%.")
    if is_strategy and is_restarted[workload] or is_tool and change.touched[workload] then
      known.unjudged[name] = nil
    end
  end
end

--- Lets the items of sidecars stay known if all their edits are routine.
---@param known preflight.Baseline
---@param model preflight.Model
---@param all preflight.Edit[]
function items.excuse_sidecars(known, model, all)
  local is_routine = {}
  for _, edit in ipairs(all) do
    local name = ("sidecar/%s/%s"):format(edit.name, edit.path:match("ontainers%[(.-)%]"))
    is_routine[name] = is_routine[name] ~= false and edit.harmless == "sidecar"
  end
  for _, item in ipairs(model.unjudged) do
    if is_routine[item.name] then known.unjudged[item.name] = {} end
  end
end

--- Returns true if the older manifests had the item, with the same content and no fewer losses.
---@param known? preflight.Baseline
---@param item import.Unjudged
---@return boolean
function items.is_known(known, item)
  if not known then return false end
  local old = known.unjudged[item.name]
  -- Manifests that mention no zones allow all pods in one.
  if not old then return kind_of(item) == "shared-zone" and known.mentions_zones == false end
  for _, loss in ipairs(old.losses and item.losses or {}) do
    if not list.filter(old.losses, function(each) return each == loss end)[1] then return false end
  end
  return (not old.digest or old.digest == items.digest(item))
    and (not old.content or old.content == item.content)
end

--- Returns true if a baseline accepts the finding of an item by listing that item.
---@param known preflight.Baseline
---@param item import.Unjudged
---@return boolean
function items.is_known_failure(known, item)
  return (known.unjudged[item.name] or {}).is_failure == true and items.is_known(known, item)
end

return items
