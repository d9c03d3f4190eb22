-- Names the known defects of Arc behind a failure, and the known violations beside it.
local defect_cards = require "sim.base.lua.defect_cards"
local list = require "sim.base.lua.list"
local violations = require "reports.run.violations"
local known_defects = {}

---@class known_defects.Diagnosis the result of search_known_defects
---@field defects? string[]
---@field is_unfinished? boolean

local NAMES_SHOWN = 6

local function describe_defect(name)
  local card = defect_cards.get(name)
  local is_fixed = card.fixed_in and not card.fixed_in_preview
  return ("%s (%s)"):format(name, is_fixed and "fixed in " .. card.fixed_in or "no fix is released")
end

local function describe_defects(names)
  if names[2] then
    return table.concat(names, ", ") .. "; `replisim describe NAME` explains each"
  end
  return describe_defect(names[1]) .. ": " .. defect_cards.get(names[1]).text
end

--- Prints what the reruns have shown, if anything.
---@param out terminal.Output
---@param diagnosis known_defects.Diagnosis?
function known_defects.diagnosis(out, diagnosis)
  if not diagnosis then return end
  if diagnosis.defects then
    out.line("  defect       %s", describe_defects(diagnosis.defects))
  elseif diagnosis.is_unfinished then
    out.line("  defect       (not identified: the reruns were cut short)")
  else
    out.line("  defect       (no named defect explains this failure)")
  end
end

--- Prints one line for the known violations that fail a run although no client can see them.
---@param out terminal.Output
---@param all table[] violations, or the groups of a sweep
function known_defects.violations(out, all)
  local known = list.filter(violations.by_rank(all), function(item)
    return violations.is_only_known(item) and not (item.tolerated or item.is_expected)
  end)
  local names, rest = list.head(list.map(list.group(known, function(item) return item.property end),
    function(items) return items[1].property end), NAMES_SHOWN)
  if not names[1] then return end
  out.line("  known        %s%s", table.concat(names, ", "),
    rest > 0 and (" and %d more"):format(rest) or "")
end

return known_defects
