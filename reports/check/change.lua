-- What all views of a check say about the change since the manifests of --from: the member `change` of the document.
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local change = {}

local EDITS_MAX, UNDONE_MAX = 8, 3
local UNAFFECTED = "The change affects nothing that is simulated."
local LIGHT = "Only the rollout had the whole load. The other operations had less data and fewer \z
  new files, which can hide harm, so also check regularly without --light."
local WAYS_BACK = { one_way = "There is no way back.",
  locked_out = "The cluster refuses the older release.",
  reversible = "Nothing known prevents a roll-back; --only rollback simulates one." }

local function describe_edit(edit)
  local path = edit.path:gsub("^spec%.template%.spec%.", ""):gsub("^spec%.", "")
  local action = edit.after and ("%s to %s"):format(edit.before and "from " .. edit.before or "set",
    edit.after) or edit.action
  return ("%s %s%s %s (%s:%d)"):format(edit.kind, edit.name, path == "" and "" or ": " .. path,
    action, edit.file, edit.line)
end

local function describe_edits(edits, limit)
  local texts, more = list.head(list.map(edits, describe_edit), limit)
  texts[#texts + 1] = more > 0 and ("and %d more"):format(more) or nil
  return texts
end

local function list_defects(verb, names)
  return names[1] and (" Defects that %s: %s."):format(verb, table.concat(names, ", ")) or ""
end

--- Returns the rows with which the answer opens. There are none without --from.
---@param check table
---@return html.Row[]
function change.rows(check)
  local summary = check.change
  if not summary then return {} end
  local texts, count = describe_edits(summary.edits, EDITS_MAX), summary.other_edit_count
  texts[#texts + 1] = count > 0 and words.counted(count, "edit") .. " without effect on the verdict"
    or nil
  local way_back = WAYS_BACK[check.upgrade.release_change]
  local restart = not summary.is_simulated and summary.restarted[1] and ("The change restarts the \z
    pods of %s. A restart can lose or delay rows, so pause writes for it, or measure it with \z
    --only rolling-restart and without --from."):format(table.concat(summary.restarted, ", "))
  local held = check.upgrade.held_back or {}
  local exception = restart and held[1]
    and ("A partition or OnDelete holds back pods of %s."):format(table.concat(held, ", "))
  return { { "changed", texts },
    { "not run", { not summary.is_simulated and (check.verdict == "pass" and UNAFFECTED
      or "The verdict follows from the manifests alone.") or nil } },
    { "restart", { restart or nil, exception or nil } },
    { "sidecar", { summary.alters_sidecar and "A changed sidecar is assumed to start." or nil } },
    { "light", { check.is_light and summary.is_simulated and LIGHT or nil } },
    { "version", { way_back and ("%s replaces %s. %s%s%s"):format(check.release_title,
      summary.release_title, way_back, list_defects("it fixes", summary.defects_gone),
      list_defects("it adds", summary.defects_added)) } } }
end

--- Returns the row with the edits that cause a finding.
---@param finding table
---@return html.Row
function change.undo(finding) return { "undo", describe_edits(finding.undo or {}, UNDONE_MAX) } end

return change
