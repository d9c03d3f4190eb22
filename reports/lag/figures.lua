-- Defines the rows of a comparison (docs/reference/gates.md, "Compare two sweeps"): how each is read from a run, and
-- how much it may rise. rule.lua judges them.
local list = require "sim.base.lua.list"
local measurement = require "reports.lag.measurement"
local outcome = require "reports.run.outcome"
local settings = require "reports.lag.settings"

local figures = {}

--- A reader returns the value, or nil if the run lacks it, and whether it is a lower bound. For the unit "share", the
--- value is a count, and the third result is the number of which it is a share.
---@alias lag.Reader fun(run: lag.Run, part: string?, has_row: table<string, boolean>?): number?, boolean?, number?

---@class lag.Gate A parsed --gate or --at-most.
---@field figure string
---@field unit "seconds"|"bytes"|"count"
---@field factor number the allowed ratio new / old; if 0, `amount` is the limit
---@field amount number
---@field share number? replaces the three members above in "all", and in a percentage that only a row takes
---@field is_implied boolean? the user has not typed it
---@field is_default boolean? see default_limits.lua
---@field is_own boolean? the runs were made with this limit
---@field position integer? among the gates

---@class lag.Figure
---@field name string as --gate takes it
---@field label string
---@field unit "share"|"seconds"|"failures"|"bytes"|"count"
---@field least lag.Allowance a smaller change does not matter, unless a gate says so
---@field read lag.Reader
---@field fallback lag.Reader? replaces `read` on both sides if some run has no outcome, as with traces and live runs
---@field fallback_label string? replaces `label` then
---@field parts string[]? each that occurs has its own row, so that a gain in one cannot hide a loss in another
---@field list_parts (fun(old: lag.Run[], new: lag.Run[]): string[])? replaces `parts` if it returns any
---@field is_of_visible boolean? a gate cannot pass if a side lacks it because of its former definition
---@field is_loss boolean? a gate cannot pass while only the new runs have it
---@field is_delay boolean? it can be "never"
---@field needs_full_run boolean? --measure-only omits it
---@field is_optional boolean? the row is omitted if all values are 0
---@field is_internal boolean? clients feel it through other rows, so `--gate all` ignores it
---@field gate lag.Gate? the gate that names it
---@field allowance lag.Allowance? that of `gate`
---@field family "all"|"named"? the gates that can fail it, which share one risk

local FACTOR = 1.25

--- The noise floor of each unit. A percentage of a smaller value means nothing.
local FLOORS = { seconds = 1e-3, bytes = 1024.0 }

local function of_outcome(key)
  return function(run)
    local figure = run.outcome and run.outcome[key]
    if not figure then return nil end
    return figure.median, figure.lower_bound
  end
end

local function of_metric(name)
  return function(run)
    return run.values[name], run.ceilings[name] and measurement.is_lower_bound({ run }, name, 0)
  end
end

--- `all` lists keys of the outcome, which are added.
local function share(counted, all)
  local keys = {}
  for key in all:gmatch("%S+") do keys[#keys + 1] = key end
  return function(run)
    local record, total = run.outcome, 0
    if not (record and record[counted]) then return nil end
    for index = 1, #keys do
      local part = record[keys[index]]
      if part then total = total + (part.median or 0) end
    end
    return record[counted].median, false, total
  end
end

local function lost_files(run) return run.values.lost, false, (of_outcome("acknowledged")(run)) end
local function refused_writes(run) return run.refused_count, false, run.write_count end
local function missing_copies(run) return run.values.missing, false, run.copies end

local function is_broken(run, name)
  local item = list.filter(run.guarantees or {}, function(each) return each.name == name end)[1]
  return item and ({ held = 0, broken = 1 })[item.status]
end

local function is_violated(run, property)
  if list.filter(run.properties or {}, function(name) return name == property end)[1] then
    return 1
  end
  return settings.checks(run.group, property) and 0 or nil
end

--- Returns the properties that some new run violates, and no old one. Arc violates others with every configuration.
local function list_new_violations(old, new)
  local is_known, found = {}, {}
  for _, run in ipairs(old) do
    for _, property in ipairs(run.properties or {}) do is_known[property] = true end
  end
  for _, run in ipairs(new) do
    for _, property in ipairs(run.properties or {}) do
      found[#found + 1], is_known[property] = not is_known[property] and property or nil, true
    end
  end
  return found
end

--- With `expect.judge = "clients"`, a limit is not counted if the comparison judges a row of its metric.
local function failed_checks(run, part, has_row)
  if not run.own_failures then return nil end
  local repeated = list.filter(part == "limits" and run.client_limits or {},
    function(name) return has_row[name] end)
  return (run.own_failures[part] or 0) - #repeated
end

--- These members complete the definitions in sim/base/figure.h for some rows.
local PECULIARITIES = {
  lost = { fallback = lost_files, fallback_label = "lost files", is_loss = true },
  never_visible = { is_loss = true },
  ["visible.p99"] = { is_internal = true }, -- `all` gates the tail by `late` and the longest wait.
  ["visible.max"] = -- The waits that never ended have a row of their own.
    { read = of_outcome("slowest_s"), label = "slowest visible write" },
  refused = { fallback = refused_writes },
  -- Gates read these outages from the tables from which limits read them.
  incomplete = { read = of_metric("incomplete") }, no_reader = { read = of_metric("no_reader") },
  no_writer = { read = of_metric("no_writer") },
  no_leader = { is_internal = true, is_optional = true }, -- Clients feel it through late writes.
  wrong_rows = { is_optional = true, needs_full_run = true },
  restarts = { is_optional = true }, unready = { is_optional = true },
}

local function from_definition(definition)
  local key, name, least = definition.key, definition.name, definition.least_change
  local figure = { name = name, label = definition.label, unit = "failures", read = of_outcome(key),
    least = { factor = least > 0 and FACTOR or 1 }, is_of_visible = definition.row == "visible" }
  figure.least[definition.of and "share" or "amount"] = least
  if definition.of then
    figure.unit, figure.read = "share", share(definition.total, definition.of)
  elseif key:find("_s$") then
    figure.unit, figure.fallback = "seconds", not figure.is_of_visible and of_metric(name) or nil
    figure.is_delay = figure.is_of_visible and name ~= "visible.max"
  end
  return list.copy(figure, PECULIARITIES[name])
end

--- The counts of writes come first, beginning with those in which any change matters.
local compared = list.sort_by(
  list.filter(outcome.DEFINITIONS, function(each) return each.label and each.name end),
  function(each) return each.of and each.row ~= "attacks" and each.least_change or math.huge end)

---@type lag.Figure[]
local ALL = list.extend(list.map(compared, from_definition), {
  { name = "guarantees", label = "broken guarantees", unit = "failures", least = {},
    parts = { "kept", "readable", "nothing-else", "available" }, read = is_broken,
    needs_full_run = true },
  { name = "properties", label = "newly violated properties", unit = "failures", least = {},
    parts = { "" }, list_parts = list_new_violations, read = is_violated, is_optional = true,
    needs_full_run = true },
  { name = "checks", label = "failed checks", unit = "failures", least = {},
    parts = { "checks", "waits", "limits" }, read = failed_checks },
  { name = "lag.p99", label = "lag p99", unit = "seconds", least = { amount = 1e-3, factor = 1.05 },
    read = of_metric("lag.p99"), is_delay = true, is_internal = true },
  { name = "missing", label = "missing copies", unit = "share", least = {}, read = missing_copies,
    is_internal = true, is_optional = true },
})

--- Rows that a table of means shows for runs with `has_former_visible`. No comparison has them.
---@type lag.Figure[]
figures.PER_NODE = list.map({ "p50", "p90", "p99", "max" }, function(key)
  return { name = "per_node." .. key, label = "per node " .. key, unit = "seconds", least = {},
    read = of_metric("per_node." .. key), is_delay = true }
end)

local function find(items, key, name)
  return list.filter(items, function(item) return item[key] == name end)[1]
end

--- Returns the unit of the figure with this name, or "" if there is none.
---@param name string
---@return string
function figures.unit(name)
  return (find(ALL, "name", name) or {}).unit or ""
end

local function allowance_of(gate, figure)
  if not gate.share then
    return gate.factor > 0 and { factor = gate.factor, floor = FLOORS[gate.unit] }
      or { amount = gate.amount, is_sum = gate.unit == "count" }
  end
  if figure.unit ~= "seconds" then
    return { [figure.unit == "share" and "share" or "amount"] = gate.share }
  end
  return { amount = figure.least.amount, factor = 1 + gate.share }
end

--- Returns the row of a gate on a metric, apart from the rows of the outcome.
---@param gate lag.Gate
---@return lag.Figure
function figures.of_gate(gate)
  local name = gate.figure
  return { name = name, label = name, unit = gate.unit,
    read = of_metric(name), is_delay = gate.unit == "seconds",
    least = { amount = FLOORS[gate.unit], factor = 1.05 },
    gate = gate, allowance = allowance_of(gate), family = "named" }
end

--- Adds gates on the samples that never ended, unless `all` covers the writes. The limit on missing copies also
--- applies to writes that never became visible.
---@param gates lag.Gate[]
---@return lag.Gate[]
function figures.with_implied(gates)
  local all, named = list.extend({}, gates), find(gates, "figure", "missing")
  local metrics = list.filter(gates, function(gate) return not gate.share end)
  local function imply(name)
    all[#all + 1] = { figure = name, unit = "count", factor = 0, is_implied = true,
      amount = named and named.amount or 0 }
  end
  if metrics[1] and not find(gates, "figure", "all") then
    if not named then imply("missing") end
    if list.filter(metrics, function(gate) return gate.figure:find("^visible%.") end)[1] then
      imply("visible.missing")
    end
  end
  return list.map(all, function(gate, index) return list.copy(gate, { position = index }) end)
end

--- Returns the rows of a comparison with these gates. A gate sets the allowance of the row with its name. It gets a
--- row of its own if there is none, or if an earlier gate has named that row.
---@param gates lag.Gate[]
---@return lag.Figure[]
function figures.with_gates(gates)
  local has_all, index_of = find(gates, "figure", "all"), {}
  local rows = list.map(ALL, function(figure, index)
    index_of[figure.name] = index
    return list.copy(figure, { family = has_all and not figure.is_internal and "all" or nil })
  end)
  for _, gate in ipairs(gates) do
    local index = index_of[gate.figure]
    local row = rows[index]
    if row then
      rows[row.gate and #rows + 1 or index] = list.copy(row,
        { gate = gate, allowance = allowance_of(gate, row), family = row.family or "named" })
    elseif gate.figure ~= "all" then
      rows[#rows + 1] = figures.of_gate(gate)
    end
  end
  return rows
end

return figures
