-- What all views of a check say about the change since the manifests of --from: the member `change` of the document.
local defect_texts = require "sim.base.lua.defect_texts"
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"

local change = {}

local EDITS_MAX, OTHER_EDITS_MAX, UNDONE_MAX, IMPROVEMENTS_MAX = 8, 5, 3, 8
local UNAFFECTED = "The change affects nothing that is simulated."
local NO_CULPRIT = {
  no_single_edit = "Undoing any single edit does not end this. Undo several, or split the change.",
  stopped = "The check was stopped before it found the edit that does this.",
  too_rare = "Too few runs show this to tell which edit does it.",
}
local WAYS_BACK = { one_way = "There is no way back.",
  locked_out = "The cluster refuses the older release.",
  reversible = "Nothing known prevents a roll-back; --only rollback simulates one." }

--- An edit to undo gets a verb, so that it is not read as one to make.
local function describe_action(edit, is_undone)
  if edit.after and edit.before then
    return ("%sfrom %s to %s"):format(is_undone and "changed " or "", edit.before, edit.after)
  elseif edit.after then
    return (is_undone and "was set to " or "set to ") .. edit.after
  end
  return edit.action .. (edit.before and (" (was %s)"):format(edit.before) or "")
end

--- Describes one edit, which may be made in several objects.
local function describe_edit(group, is_undone)
  local edit, action = group[1], describe_action(group[1], is_undone)
  local path = edit.path:gsub("^spec%.template%.spec%.", ""):gsub("^spec%.", "")
    :gsub("%]%.value$", "]")
  local place = edit.file and (" (%s:%d)"):format(edit.file, edit.line) or ""
  local names = table.concat(list.map(list.group(group, function(each) return each.name end),
    function(alike) return alike[1].name end), ", ")
  if group[2] and path ~= "" then -- A line that is cut short must still show the edit.
    return ("%s %s in %s %s%s"):format(path, action, edit.kind, names, place)
  end
  return ("%s %s%s %s%s"):format(edit.kind, names, path == "" and "" or ": " .. path, action, place)
end

local function describe_edits(edits, limit, is_undone)
  local groups = list.group(edits,
    function(edit) return ("%s %s %s"):format(edit.kind, edit.path, describe_action(edit)) end)
  local texts, more = list.head(
    list.map(groups, function(group) return describe_edit(group, is_undone) end), limit)
  texts[#texts + 1] = more > 0 and ("and %d more"):format(more) or nil
  return texts
end

--- Says which pods the change restarts, what the release is known to do then, and how to avoid that.
local function describe_merging(check)
  local summary, held = check.change, check.upgrade.held_back or {}
  if not summary.restarted[1] or check.verdict ~= "pass" then return nil end
  local texts = { ("Restarts the pods of %s."):format(table.concat(summary.restarted, ", ")) }
  local defect = defect_texts[summary.restart_defect]
  texts[#texts + 1] = defect and ("In %s, %s %s"):format(summary.release_title,
    defect.harm:gsub("^%u", string.lower), (defect.meanwhile .. " "):match("^(.-%.) "))
  texts[#texts + 1] = held[1]
    and ("A partition or OnDelete holds back pods of %s."):format(table.concat(held, ", "))
  return table.concat(texts, " ")
end

--- Lists what a failing change improves.
local function list_improvements(check)
  local texts = {}
  -- A failure can end an operation early, and so hide other harm.
  local passing = list.filter(check.operations, function(each) return each.verdict ~= "fail" end)
  for _, operation in ipairs(check.verdict == "fail" and passing or {}) do
    local is_ended = {}
    for _, id in ipairs(operation.resolved or {}) do
      texts[#texts + 1], is_ended[id:match("^[^/]*/([^/]*)")] = "no longer shows " .. id, true
    end
    for metric, contrast in pairs(operation.contrast or {}) do
      local label = (outcome.NAMED[metric] or {}).label or metric
      texts[#texts + 1] = contrast == "smaller" and not is_ended[metric]
        and ('lower "%s" in %s'):format(label, operation.title) or nil
    end
  end
  for _, each in ipairs(check.verdict == "fail" and (check.scenarios or {}).each or {}) do
    texts[#texts + 1] = each.gains and ("in scenario %s, %s"):format(each.name, each.gains)
  end
  local shown, more = list.head(texts, IMPROVEMENTS_MAX)
  shown[#shown + 1] = more > 0 and ("and %d more"):format(more) or nil
  return shown[1] and table.concat(shown, "; ")
end

local function list_defects(verb, names)
  return names[1] and (" Defects that %s: %s."):format(verb, table.concat(names, ", ")) or ""
end

--- Returns what the verdict rests on if no operation was simulated.
local function explain_not_run(check)
  if check.change.is_simulated then return nil end
  if check.verdict == "pass" then return UNAFFECTED end
  if check.scenarios and check.scenarios.mode == "compared" then return nil end
  return "The verdict follows from the manifests alone."
end

--- Returns the rows with which the answer opens. There are none without --from.
---@param check table
---@return html.Row[]
function change.rows(check)
  local summary = check.change
  if not summary then return {} end
  local way_back = WAYS_BACK[check.upgrade.release_change]
  return { { "changed", describe_edits(summary.edits, EDITS_MAX) },
    { "no effect", describe_edits(summary.other_edits, OTHER_EDITS_MAX) },
    { "not run", { explain_not_run(check) } },
    { "if merged", { describe_merging(check) } }, { "improves", { list_improvements(check) } },
    { "sidecar", { summary.alters_sidecar and "A changed sidecar is assumed to start." or nil } },
    { "version", { way_back and ("%s replaces %s. %s%s%s"):format(check.release_title,
      summary.release_title, way_back, list_defects("it fixes", summary.defects_gone),
      list_defects("it adds", summary.defects_added)) } } }
end

--- Returns the row with the edits that cause a finding.
---@param finding table
---@return html.Row
function change.undo(finding)
  return { "undo", describe_edits(finding.undo or {}, UNDONE_MAX, true) }
end

--- Returns a label and a sentence about the search for the edit that does the worst harm.
---@param check table its change has a `culprit`
---@return string, string
function change.culprit(check)
  local found = check.change.culprit
  if not found.edits then return "cause", NO_CULPRIT[found.result] end
  return "undo", table.concat(describe_edits(found.edits, UNDONE_MAX, true), "; ") .. "."
    .. (found.seed_count and (" Undoing only this ends %s, also in %d further seeds."):format(
      found.metric and "the rise in " .. found.metric or "this harm", found.seed_count) or "")
end

return change
