-- Ties the names of --accept to the edits that were reviewed.
--
-- With --from or a baseline, the answer prints NAME@DIGEST, which accepts NAME only while the edits behind it stay the
-- same. NAME alone accepts it whatever the edits are.
local identity = require "sim.tools.check.model.identity"
local items = require "sim.tools.check.model.items"
local list = require "sim.base.lua.list"

local acceptance = {}

--- The edits behind the names of a check. An edit is a text that identifies its place and both values.
---@class preflight.Review
---@field by_name table<string, string[]> for the items and findings that the manifests alone show
---@field simulated? string[] for any other name, such as that of a finding in the runs; only with --from

local IRRELEVANT = { ["other application"] = true, description = true, bookkeeping = true }
--- These kinds of item are about a program, which may read a ConfigMap that the change adds.
local PROGRAMS = list.set_of "init-container sidecar script hook probe"

--- Returns the review of those items whose content differs from that in the baseline or the old manifests.
---@param known? preflight.Baseline
---@param unjudged import.Unjudged[]
---@return preflight.Review
function acceptance.review_items(known, unjudged)
  local by_name = {}
  for _, item in ipairs(known and unjudged or {}) do
    local before, after = (assert(known).unjudged[item.name] or {}).digest, items.digest(item)
    if before ~= after then
      by_name[item.name] = { ("%s %s %s"):format(item.name, before, after) }
    end
  end
  return { by_name = by_name }
end

--- Returns the text of an edit. If it removes an element of a list, those of the elements that replace it follow.
local function identify(edit, all)
  local function list_of(each)
    return each.object == edit.object and each.path:match("^(.*)%b[]$")
  end
  local parent = edit.action == "removed" and list_of(edit)
  return list.extend({ identity.of_edit(edit) }, list.map(parent and all or {}, function(other)
    return other.action == "added" and list_of(other) == parent and identity.of_edit(other)
  end))
end

--- Adds the edits of --from to a review. A fact that no single edit causes gets all edits that can matter.
---@param review preflight.Review
---@param all preflight.Edit[]
---@param changed table<string, true> the keys of the facts that differ between the old and the new manifests
---@param operation_names string[]
function acceptance.review_edits(review, all, changed, operation_names)
  local causes, relevant, untraced, new_files = {}, {}, {}, {}
  for _, edit in ipairs(all) do
    local text = identity.of_edit(edit)
    for name in pairs(edit.affects or {}) do
      causes[name] = list.extend(causes[name] or {}, identify(edit, all))
    end
    if not IRRELEVANT[edit.harmless] then
      relevant[#relevant + 1] = text
      untraced[#untraced + 1] = next(changed) and not edit.affects and text or nil
      new_files[#new_files + 1] = edit.kind == "ConfigMap" and edit.path == "" and text or nil
    end
  end
  for name in pairs(list.copy(changed, causes)) do
    review.by_name[name] = list.extend(causes[name] or list.copy(relevant), untraced)
    if PROGRAMS[name:match("^[^/]*")] then list.extend(review.by_name[name], new_files) end
  end
  local simulated = {}
  for _, name in ipairs(operation_names) do list.extend(simulated, review.by_name[name] or {}) end
  review.simulated = simulated[1] and simulated or relevant
end

--- Returns the name with the digest of its edits, or the name alone if the check knows of none.
---@param review preflight.Review
---@param name string
---@return string
function acceptance.pin(review, name)
  local found, pattern = {}, items.pattern_of(name)
  for own, texts in pairs(review.by_name) do
    if own:find(pattern) then list.extend(found, texts) end
  end
  if not (found[1] or review.simulated) then return name end
  return ("%s@%s"):format(name, identity.digest(found[1] and found or review.simulated or {}))
end

--- Returns a word of --accept without its digest.
---@param word string
---@return string
function acceptance.unpin(word) return word:match("^(.*)@%x+$") or word end

--- Sets the members of `context.accepted`, after `context.review` is complete.
---@param context preflight.Context
function acceptance.resolve(context)
  for _, word in ipairs(context.accept_words) do
    local name = acceptance.unpin(word)
    if word == name or word == acceptance.pin(context.review, name) then
      context.accepted[name] = true
    end
  end
end

return acceptance
