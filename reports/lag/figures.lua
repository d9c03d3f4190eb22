-- Defines the rows of a comparison (docs/running.md, "Compare two sweeps"): how each is read from a run, and the least
-- change that matters. comparison.lua tests them.
local list = require "sim.base.lua.list"
local measurement = require "reports.lag.measurement"
local outcome = require "reports.run.outcome"

local figures = {}

--- A reader returns the value, or nil if the run lacks it, whether it is a lower bound, and the count behind a share.
---@alias lag.Reader fun(run: lag.Run, part: string): number?, boolean?, number?

---@class lag.Figure
---@field name string as --gate takes it
---@field label string
---@field unit "share"|"seconds"|"failures"
---@field amount number a smaller difference between two runs does not matter
---@field factor number? nor does a smaller ratio; by default figures.FACTOR
---@field read lag.Reader
---@field legacy lag.Reader? replaces `read` on both sides if some run has no outcome
---@field legacy_label string? replaces `label` then
---@field parts string[]? are tested separately, so that a gain in one cannot hide a loss in another
---@field needs_full_run boolean? --measure-only omits it
---@field is_optional boolean? the row is omitted if all values are 0
---@field is_internal boolean? clients cannot see it, so `--gate all` ignores it

figures.FACTOR = 1.25

local function of_outcome(key)
  return function(run)
    local figure = run.outcome and run.outcome[key]
    if not figure then return nil end
    return figure.median, figure.lower_bound
  end
end

local function of_metric(name)
  return function(run)
    return run.values[name], measurement.is_lower_bound({ run }, name, 0)
  end
end

--- Both arguments list keys of the outcome, which are added.
local function share(counted, all)
  local function sum(run, keys)
    local total = nil
    for key in keys:gmatch("%S+") do
      local value = of_outcome(key)(run)
      total = value and (total or 0) + value or total
    end
    return total
  end
  return function(run)
    local count = sum(run, counted)
    return count and count / math.max(sum(run, all) or 0, 1), false, count
  end
end

local function lost_files(run)
  local writes = of_outcome("acknowledged")(run) or 0
  return run.values.lost and run.values.lost / math.max(writes, 1)
end

local function missing_samples(run)
  return run.visible and run.values["visible.missing"] / math.max(run.visible.copies, 1)
end

local function missing_copies(run)
  return run.values.missing and run.values.missing / math.max(run.copies, 1)
end

local function is_broken(run, name)
  local item = list.filter(run.guarantees or {}, function(each) return each.name == name end)[1]
  return item and ({ held = 0, broken = 1 })[item.status]
end

local function refused_share(run) return run.refused_share end

--- These members complete the definitions in sim/base/figure.h for some rows.
local PECULIARITIES = {
  lost = { legacy = lost_files, legacy_label = "lost files" },
  never_visible = { legacy = missing_samples },
  refused = { legacy = refused_share },
  no_leader = { is_internal = true, is_optional = true }, -- Clients feel it through late writes.
  wrong_rows = { is_optional = true, needs_full_run = true },
  restarts = { is_optional = true }, unready = { is_optional = true },
}

local function from_definition(definition)
  local key, name = definition.key, definition.name
  local figure = { name = name, label = definition.label, amount = definition.least_change,
    unit = "failures", read = of_outcome(key) }
  if definition.of then
    figure.unit, figure.read = "share", share(key .. " " .. (definition.plus or ""), definition.of)
  elseif key:find("_s$") then
    local quantile = name:match("^visible%.(.*)")
    figure.unit, figure.legacy = "seconds", of_metric(name)
    figure.legacy_label = quantile and "per node " .. quantile
  end
  return list.copy(figure, PECULIARITIES[name])
end

--- The shares of writes come first, beginning with those in which any change matters.
local compared = list.sort_by(
  list.filter(outcome.DEFINITIONS, function(each) return each.label end),
  function(each) return each.of and each.row ~= "attacks" and each.least_change or math.huge end)

---@type lag.Figure[]
figures.ALL = list.extend(list.map(compared, from_definition), {
  { name = "guarantees", label = "broken guarantees", unit = "failures", amount = 0,
    parts = { "kept", "readable", "nothing-else", "available" }, read = is_broken,
    needs_full_run = true },
  { name = "checks", label = "failed checks", unit = "failures", amount = 0,
    parts = { "checks", "waits", "limits" },
    read = function(run, part) return run.own_failures and (run.own_failures[part] or 0) end },
  { name = "lag.p99", label = "lag p99", unit = "seconds", amount = 1e-3, factor = 1.05,
    read = of_metric("lag.p99"), is_internal = true },
  { name = "missing", label = "missing copies", unit = "share", amount = 0, read = missing_copies,
    is_internal = true, is_optional = true },
})

--- Returns the unit of the figure with this name, or "" if there is none.
---@param name string
---@return string
function figures.unit(name)
  return list.map(figures.ALL, function(figure) return figure.name == name and figure.unit end)[1]
    or ""
end

return figures
