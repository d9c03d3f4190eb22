-- Names the known defects of Arc behind a failure, and the known violations beside it.
local defect_cards = require "sim.base.lua.defect_cards"
local list = require "sim.base.lua.list"
local violations = require "reports.run.violations"
local known_defects = {}

---@class known_defects.Diagnosis the result of search_known_defects
---@field defects? string[]
---@field is_unrelated? boolean
---@field is_unfinished? boolean

local NAMES_SHOWN = 6

local function describe_defects(names)
  if names[2] then
    return ("%s: a rerun without all of these known defects has no such harm. `replisim describe \z
      NAME` explains each."):format(table.concat(names, ", "))
  end
  local card = defect_cards.get(names[1])
  local fix = card.fixed_in and not card.fixed_in_preview and ", fixed in " .. card.fixed_in or ""
  return ("%s (known%s): %s. A rerun without it has no such harm.")
    :format(card.name, fix, card.text)
end

--- Prints what the reruns have shown, if anything.
---@param out terminal.Output
---@param diagnosis known_defects.Diagnosis?
function known_defects.diagnosis(out, diagnosis)
  if not diagnosis then return end
  if diagnosis.defects then
    out.line("  defect       %s", describe_defects(diagnosis.defects))
  elseif diagnosis.is_unrelated then
    out.line("  defect       This known defect is unrelated to the hostile peer: %s",
      "a rerun without that fault has it too.")
  elseif diagnosis.is_unfinished then
    out.line("  defect       not identified: the reruns without known defects ran out of time")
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
  out.line('  known        %s%s; to tolerate: --without %s, or expect.accept = { "%s" }',
    table.concat(names, ", "), rest > 0 and (" and %d more"):format(rest) or "",
    names[2] and "NAME" or names[1], known[1].known_in)
end

return known_defects
