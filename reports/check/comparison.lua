-- The table that compares each operation before and after a change: that of --from, or the fixes.
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"

local comparison = {}

--- Each has a title, a kind of symptom, and the metric of an operation.
local MEASURES = {
  { "destroyed", "lost", "lost_bytes" }, { "unregistered", "unregistered", "unregistered_bytes" },
  { "incomplete", "incomplete", "incomplete_s" }, { "no reader", "no_reader", "no_reader_s" },
  { "no writer", "no_writer", "no_writer_s" }, { "no leader", "no_leader", "no_leader_s" },
}
local IS_SIZE = list.set_of "lost unregistered"

--- Returns the cell "OLD -> NEW" for a proven change, and otherwise the cell of the checked manifests.
local function compare(operation, contrast, cell_of)
  local old = cell_of(operation.before or operation)
  local new = cell_of(operation.with_fixes or operation)
  if contrast == "same" or contrast == "unsure" or not old.text
    or old.text:gsub("%*$", "") == new.text:gsub("%*$", "") then
    return cell_of(operation)
  end
  return { text = old.text .. " -> " .. new.text, tone = new.tone }
end

local function contrast_of(operation, metric) return (operation.contrast or {})[metric] end

--- A verdict has changed for certain if a failure on either side needs no run, or has clearly changed.
local function result_cell(operation)
  if not operation.with_fixes then return wording.result(operation) end
  local symptoms = list.extend(list.copy(operation.symptoms), operation.with_fixes.symptoms)
  local causes = list.filter(symptoms, function(symptom)
    local contrast = symptom.mean and contrast_of(operation, symptom.kind)
    return symptom.is_failure and contrast ~= "same" and contrast ~= "unsure"
  end)
  local is_luck = not causes[1] and (operation.verdict == "pass"
    or operation.with_fixes.verdict == "pass")
  return compare(operation, is_luck and "unsure", wording.result)
end

local function is_stuck(side)
  return side.is_stuck
    or list.filter(side.symptoms or {}, function(each) return each.kind == "stuck" end)[1]
end

local function stuck_cell(operation)
  return compare(operation, contrast_of(operation, "stuck"),
    function(side) return { text = is_stuck(side) and "yes" or "no" } end)
end

local function amount_cell(check, side, kind, amount)
  if side.verdict == "error" or side.runs and not wording.is_judged(side)
    or amount == 0 and upgrade.is_partial(side) then
    return { text = "-" }
  end
  local show = IS_SIZE[kind] and format.bytes or format.rough_seconds
  local text = not amount and "rows never arrive" or amount == 0 and "none" or show(amount)
  local mark = ""
  for _, symptom in ipairs(side.symptoms or {}) do
    if symptom.kind == kind and symptom.is_failure then
      return { text = text, tone = symptom.is_failing and "bad" or "warn" }
    end
    mark = symptom.kind == kind and wording.is_tolerated(check, symptom) and "*" or mark
  end
  return { text = text .. mark }
end

--- Returns the table and its legend, or nil if there is nothing to compare. A measure has a column only if it is
--- judged and occurs.
---@param check table
---@return grid.Grid?, string?
function comparison.table(check)
  local rows = list.filter(check.operations, function(each) return each.name ~= "start" end)
  if not list.filter(rows, function(row) return row.before or row.with_fixes end)[1] then
    return nil
  elseif not list.filter(rows, function(row) return row.verdict == "fail" end)[1] then
    rows = check.operations -- The row "start" has no figures, but may be the only one that fails.
  end
  local columns = { { text = "operation", cell_of = function(row) return row.title end },
    { text = "result", cell_of = result_cell } }
  columns[3] = list.filter(rows, function(row)
    return is_stuck(row) or is_stuck(row.before or row.with_fixes or row)
  end)[1] and { text = "stuck", cell_of = stuck_cell }
  local function add(title, kind, amount_of)
    local occurs = list.filter(rows, function(row)
      return amount_of(row) ~= 0 or amount_of(row.before or row.with_fixes or row) ~= 0
    end)[1]
    columns[#columns + 1] = occurs and { text = title, cell_of = function(row)
      return compare(row, contrast_of(row, kind == "visible" and title or kind),
        function(side) return amount_cell(check, side, kind, amount_of(side)) end)
    end }
  end
  for _, measure in ipairs(MEASURES) do
    local title, kind, metric = table.unpack(measure)
    if IS_SIZE[kind] or check.limits_s[kind] then
      add(title, kind, function(side) return side[metric] end)
    end
  end
  for _, key in ipairs { "p50", "p90", "p99", "max" } do
    if check.limits_s["visible." .. key] then
      add("visible." .. key, "visible",
        function(side) return (side.visible_s or { [key] = 0 })[key] end)
    end
  end
  local title = check.change and "Old -> new manifests" or "Now -> with the fixes"
  return grid.new(title, rows, columns), ("%s, in the worst runs. \z
    * unavoidable, or allowed by --at-most\nOne value: no difference was proven."):format(title)
end

return comparison
