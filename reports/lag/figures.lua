-- Defines the rows of a comparison (docs/running.md, "Compare two sweeps"): how each is read from a run, and the least
-- change that matters. comparison.lua tests them.
local list = require "sim.base.lua.list"
local measurement = require "reports.lag.measurement"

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

local function seconds(name, label, amount, key)
  local quantile = name:match("^visible%.(.*)")
  return { name = name, label = label, unit = "seconds", amount = amount,
    legacy_label = quantile and "per node " .. quantile,
    read = key and of_outcome(key) or of_metric(name), legacy = of_metric(name) }
end

local INTERNAL = { is_internal = true, factor = 1.05 }

---@type lag.Figure[]
figures.ALL = {
  { name = "lost", label = "lost writes", unit = "share", amount = 0,
    read = share("lost", "timed"), legacy = lost_files, legacy_label = "lost files" },
  { name = "never_visible", label = "never visible", unit = "share", amount = 0,
    read = share("never_visible", "timed"), legacy = missing_samples },
  { name = "refused", label = "refused writes", unit = "share", amount = 0.005,
    read = share("refused unanswered", "timed refused unanswered"),
    legacy = function(run) return run.refused_share end },
  -- Otherwise a write that is now late, instead of never visible, would be a regression.
  { name = "late", label = "late or never", unit = "share", amount = 0.005,
    read = share("late never_visible", "timed") },
  seconds("visible.p50", "visible p50", 0.1, "p50_s"),
  seconds("visible.p90", "visible p90", 0.5, "p90_s"),
  seconds("visible.max", "longest wait", 2, "slowest_s"),
  seconds("incomplete", "incomplete answers", 1),
  seconds("behind", "ready but behind", 2, "behind_s"),
  seconds("no_reader", "no reader", 1),
  seconds("no_writer", "no writer", 1),
  list.copy(seconds("wrong_rows", "wrong rows", 10, "wrong_rows_s"),
    { is_optional = true, needs_full_run = true }),
  { name = "attacks", label = "accepted attacks", unit = "share", amount = 0,
    read = share("attacks_accepted", "attacks") },
  { name = "guarantees", label = "broken guarantees", unit = "failures", amount = 0,
    parts = { "kept", "readable", "nothing-else", "available" }, read = is_broken,
    needs_full_run = true },
  { name = "checks", label = "failed checks", unit = "failures", amount = 0,
    parts = { "checks", "waits", "limits" },
    read = function(run, part) return run.own_failures and (run.own_failures[part] or 0) end },
  list.copy(seconds("lag.p99", "lag p99", 1e-3), INTERNAL),
  { name = "missing", label = "missing copies", unit = "share", amount = 0, read = missing_copies,
    is_internal = true, is_optional = true },
}

--- Returns the unit of the figure with this name, or "" if there is none.
---@param name string
---@return string
function figures.unit(name)
  return list.map(figures.ALL, function(figure) return figure.name == name and figure.unit end)[1]
    or ""
end

return figures
